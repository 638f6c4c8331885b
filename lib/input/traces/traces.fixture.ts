/** Writes small traces in each format, for tests. */

/** A span: its service, kind, start and duration in milliseconds, attributes, and children. */
export interface Sketch {
  readonly service: string;
  readonly kind: "server" | "client" | "internal" | "producer" | "consumer";
  readonly at: number;
  readonly ms: number;
  readonly tags: Readonly<Record<string, string>>;
  readonly children: readonly Sketch[];
}

const sketch =
  (kind: Sketch["kind"]) =>
  (service: string, at: number, ms: number, tags: Sketch["tags"] = {}, ...children: Sketch[]): Sketch => ({
    service,
    kind,
    at,
    ms,
    tags,
    children,
  });
export const [server, client, internal, producer, consumer] = (
  ["server", "client", "internal", "producer", "consumer"] as const
).map(sketch);

const EPOCH_MICROS = 1_798_250_365_000_000;

/** Lists the spans of all traces, children first, as SDKs export them. The tag `name` is the span's name. */
function spansOf(traces: readonly Sketch[]) {
  let next = 0;
  const flat = (one: Sketch, trace: string, parent: string | undefined): Flat[] => {
    const id = (++next).toString(16).padStart(16, "a");
    const { name = "GET", ...tags } = one.tags;
    const start = EPOCH_MICROS + Math.round(1000 * one.at);
    const duration = Math.round(1000 * one.ms);
    return [
      ...one.children.flatMap((child) => flat(child, trace, id)),
      { ...one, trace, id, parent, name, tags, start, duration },
    ];
  };
  return traces.flatMap((root, i) => flat(root, i.toString(16).padStart(32, "b"), undefined));
}

interface Flat extends Sketch, Readonly<Record<"trace" | "id" | "name", string>> {
  readonly parent: string | undefined;
  readonly start: number;
  readonly duration: number;
}

function batchOf(span: Flat, isTempo: boolean): object {
  const id = (hex: string | undefined): string | undefined =>
    isTempo && hex ? Buffer.from(hex, "hex").toString("base64") : hex;
  const attributes = (tags: object): object[] =>
    Object.entries(tags).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const one = {
    traceId: id(span.trace),
    spanId: id(span.id),
    parentSpanId: id(span.parent),
    name: span.name,
    kind: isTempo
      ? `SPAN_KIND_${span.kind.toUpperCase()}`
      : ["internal", "server", "client", "producer", "consumer"].indexOf(span.kind) + 1,
    startTimeUnixNano: `${span.start}000`,
    endTimeUnixNano: `${span.start + span.duration}000`,
    attributes: attributes(span.tags),
  };
  return {
    resource: { attributes: attributes({ "service.name": span.service }) },
    scopeSpans: [{ spans: [one] }],
  };
}

export const otlp = (traces: readonly Sketch[]): string =>
  spansOf(traces)
    .map((span) => `${JSON.stringify({ resourceSpans: [batchOf(span, false)] })}\n`)
    .join("");

export const tempo = (traces: readonly Sketch[]): string =>
  JSON.stringify({ batches: spansOf(traces).map((span) => batchOf(span, true)) }, null, 1);

export const zipkinSpans = (traces: readonly Sketch[]): Record<string, unknown>[] =>
  spansOf(traces).map(({ trace, id, parent, name, kind, start, duration, service, tags }) => ({
    traceId: trace,
    id,
    parentId: parent,
    name,
    kind: kind === "internal" ? undefined : kind.toUpperCase(),
    timestamp: start,
    duration,
    localEndpoint: { serviceName: service },
    tags,
  }));

export function jaeger(traces: readonly Sketch[]): string {
  const all = spansOf(traces);
  const data = [...new Set(all.map(({ trace }) => trace))].map((traceID) => ({
    traceID,
    spans: all
      .filter(({ trace }) => trace === traceID)
      .map(({ id, parent, name, kind, start, duration, service, tags }) => ({
        traceID,
        spanID: id,
        operationName: name,
        references: parent === undefined ? [] : [{ refType: "CHILD_OF", traceID, spanID: parent }],
        startTime: start,
        duration,
        tags: Object.entries({ ...tags, "span.kind": kind }).map(([key, value]) => ({ key, value })),
        processID: service,
      })),
    processes: Object.fromEntries(all.map(({ service }) => [service, { serviceName: service }])),
  }));
  return JSON.stringify({ data, errors: null });
}
