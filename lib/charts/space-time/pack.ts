/**
 * Packs a trace window for the interactive diagram. 100,000 messages take about 1 MB.
 *
 * Messages are sorted by send time. Times are quantized and delta-encoded, all values are written as
 * little-endian base-128 varints, and the result is base64-encoded. The quantum is a power of ten no larger
 * than a billionth of the window, so it is finer than any screen and identical on every machine.
 */
import type { TraceMark, TraceMessage, TraceSpan } from "../../core/trace.ts";
import { rowsOfCuts, sidesOf } from "./backdrop.ts";
import type { SpaceTimeView, ViewMessage } from "./input.ts";
import { CROSS, CUT, DISTURBED, type KindStyle, LEADER_BANDS, MARKS, QUORUM, SPANS } from "./style.ts";

/** The JSON data that the interactive diagram reads. */
export interface PackedTrace {
  readonly title: string;
  readonly subtitle: string;
  readonly note: string;
  readonly warning: string;
  readonly processes: readonly string[];
  readonly from: number;
  readonly to: number;
  /** A packed time `t` decodes to `origin + t * quantum` seconds. */
  readonly origin: number;
  readonly quantum: number;
  /** Numbers of messages, spans, and marks in `data`, which stores them in that order. */
  readonly counts: readonly [messages: number, spans: number, marks: number];
  readonly kinds: readonly KindStyle[];
  readonly fates: readonly string[];
  readonly spanKinds: readonly TraceSpan["kind"][];
  readonly markKinds: readonly TraceMark["kind"][];
  /** Labels of leadership spans, in time order. Consecutive leaders get different colors. */
  readonly leaders: readonly string[];
  readonly labels: readonly string[];
  readonly cuts: readonly {
    readonly from: number;
    readonly to: number;
    readonly label: string;
    /** True if the links are degraded but still deliver messages. */
    readonly disturbed: boolean;
    /** The row, above the process lines, in which this partition's label is drawn. */
    readonly row: number;
    readonly concerned: readonly number[];
    readonly smaller: readonly number[];
  }[];
  readonly look: object;
  readonly data: string;
}

/** Message fates, indexed by their packed code. Code 0 means that nothing went wrong. */
const FATES: readonly (NonNullable<TraceMessage["fate"]> | "")[] = [
  "",
  "lost",
  "cut",
  "receiver down",
  "copy",
];
const SPAN_KINDS = Object.keys(SPANS) as TraceSpan["kind"][];
const MARK_KINDS = Object.keys(MARKS) as TraceMark["kind"][];

/** Flag bits of a packed message. The fate code occupies the bits from `FATE` up. */
const HANDLED = 1;
const ARRIVED = 2;
const QUORUM_EDGE = 4;
const FATE = 8;

/** A growable buffer that encodes integers from 0 to 2^53 as varints. */
class Varints {
  #bytes = new Uint8Array(1 << 16);
  #length = 0;

  push(value: number): void {
    let rest = value;
    if (this.#length + 8 > this.#bytes.length) {
      const larger = new Uint8Array(2 * this.#bytes.length);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    while (rest >= 128) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#length++] = rest;
  }

  base64(): string {
    return Buffer.from(this.#bytes.subarray(0, this.#length)).toString("base64");
  }
}

/** Packs a validated view. */
export function packTrace(view: SpaceTimeView): PackedTrace {
  const { messages, spans, marks, text } = view;
  const quantum = 10 ** Math.floor(Math.log10((view.to - view.from) * 1e-9));
  const origin = [...spans, view].reduce(
    (least, { from }) => Math.min(least, from),
    messages.reduce((least, { sent }) => Math.min(least, sent), view.from),
  );
  const step = (time: number) => Math.round((time - origin) / quantum);
  const labels = new Map<string, number>();
  const label = (word: string) => {
    if (!labels.has(word)) labels.set(word, labels.size);
    return labels.get(word) as number;
  };
  const { styles, indexOf } = view.kinds;
  const out = new Varints();
  packMessages(messages, out, step, (message) => [indexOf(message.kind), label(message.kind)]);
  for (const { process, kind, from, to, label: word } of [...spans].sort((a, b) => a.from - b.from)) {
    const start = step(from);
    const end = step(to);
    for (const value of [process, SPAN_KINDS.indexOf(kind), label(word), start, end - start]) out.push(value);
  }
  for (const { process, kind, time, label: word } of [...marks].sort((a, b) => a.time - b.time))
    for (const value of [process, MARK_KINDS.indexOf(kind), label(word), step(time)]) out.push(value);
  const rows = rowsOfCuts(view.cuts);
  const warnings = typeof text.warning === "string" ? [text.warning] : (text.warning ?? []);
  return {
    title: text.title,
    subtitle: text.subtitle ?? "",
    note: text.note ?? "",
    warning: warnings.filter((line) => line !== "").join(" · "),
    processes: view.processes,
    from: view.from,
    to: view.to,
    origin,
    quantum,
    counts: [messages.length, spans.length, marks.length],
    kinds: styles,
    fates: FATES,
    spanKinds: SPAN_KINDS,
    markKinds: MARK_KINDS,
    leaders: view.leaders,
    labels: [...labels.keys()],
    cuts: view.cuts.map(({ from, to, label, disturbed = false, links }, i) => {
      const { concerned, smaller } = sidesOf({ from, to, label, links });
      return { from, to, label, disturbed, row: rows[i], concerned, smaller: [...smaller] };
    }),
    look: {
      marks: MARKS,
      spans: SPANS,
      leaders: LEADER_BANDS,
      cut: CUT,
      disturbed: DISTURBED,
      quorum: QUORUM,
      cross: CROSS,
    },
    data: out.base64(),
  };
}

function packMessages(
  messages: readonly ViewMessage[],
  out: Varints,
  step: (time: number) => number,
  kindOf: (message: ViewMessage) => readonly [style: number, label: number],
): void {
  let before = 0;
  for (const message of [...messages].sort((a, b) => a.sent - b.sent)) {
    const [sent, left, end] = [message.sent, message.left, message.end].map(step);
    const flags =
      (message.handled === null ? 0 : HANDLED) +
      (message.arrived === null ? 0 : ARRIVED) +
      (message.quorum ? QUORUM_EDGE : 0) +
      FATE * FATES.indexOf(message.fate ?? "");
    out.push(sent - before);
    out.push(message.from);
    out.push(message.to);
    for (const part of kindOf(message)) out.push(part);
    out.push(flags);
    out.push(Math.round(message.bytes));
    out.push(left - sent);
    out.push(end - left);
    if (message.handled !== null) out.push(step(message.handled) - end);
    before = sent;
  }
}
