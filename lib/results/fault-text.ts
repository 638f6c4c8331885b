/**
 * Describes faults for tables, charts, and reports, so that results always show which faults were injected.
 */

import { distributionFrom } from "../core/distributions.ts";
import type { CrashFault, FaultSpec, FaultTimes } from "../core/spec/fault-types.ts";
import { formatQuantity } from "../core/units.ts";
import { percent } from "../core/words.ts";
import type { StudyRow } from "./row.ts";

const time = (seconds: number): string => formatQuantity(seconds, "time");

function timesText(when: FaultTimes): string {
  const until = when.until === null ? "" : ` until ${time(when.until)}`;
  if (when.times === "random") {
    const mean = (spec: typeof when.mttf): string => time(distributionFrom(spec).mean);
    return `at random times (MTTF ${mean(when.mttf)}, MTTR ${mean(when.mttr)})${until}`;
  }
  if (when.at === 0 && when.lasts === null) return "throughout the run";
  const lasts = when.lasts === null || when.lasts === 0 ? "" : ` for ${time(when.lasts)}`;
  return `at ${time(when.at)}${lasts}${when.every === null ? "" : ` every ${time(when.every)}`}${until}`;
}

function targetText({ node, nodes, share: part }: Pick<CrashFault, "node" | "nodes" | "share">): string {
  if (part !== undefined) return `${percent(part)} of the nodes`;
  if (nodes !== undefined) return `nodes ${nodes.join(", ")}`;
  if (node === "leader") return "the leader";
  if (node === "each") return "each node";
  return node === "random" ? "a random node" : `node ${node}`;
}

/** Describes a fault in one phrase, including its target and timing. */
export function faultText(spec: FaultSpec): string {
  return faultOn(spec, targetText(spec as CrashFault));
}

function faultOn(spec: FaultSpec, target: string): string {
  const when = timesText(spec.when);
  if (spec.fault === "partition") {
    const groups = spec.groups.map((group) => `{${group.join(", ")}}`).join(" | ");
    return `partition ${groups} ${when}`;
  }
  if (spec.fault === "loss" || spec.fault === "duplication" || spec.fault === "reordering")
    return `${spec.fault} of ${percent(spec.probability)} of the messages ${when}`;
  if (spec.fault === "cut")
    return `link failure ${spec.links.map(([a, b]) => `${a}→${b}`).join(", ")} ${when}`;
  if (spec.fault === "delay") {
    const sender = "node" in spec ? ` on the messages of ${target}` : "";
    return `mean extra delay of ${time(distributionFrom(spec.extra).mean)}${sender} ${when}`;
  }
  if (spec.fault === "bandwidth") return `bandwidth of ${target} scaled to ${percent(spec.factor)} ${when}`;
  if (spec.fault === "slow node" || spec.fault === "slow disk")
    return `${spec.fault === "slow disk" ? "disk " : ""}slowdown of ${target} by a factor of ${spec.factor} ${when}`;
  if (spec.fault === "clock") {
    const drift = spec.drift === 0 ? "" : `drifting ${percent(spec.drift)}`;
    const offset = spec.offset === 0 && drift !== "" ? "" : `off by ${time(spec.offset)}`;
    return `clock of ${target} ${[offset, drift].filter((text) => text !== "").join(", ")} ${when}`;
  }
  if (spec.fault === "command") return `command ${spec.command} ${spec.argument} to ${target} ${when}`;
  if (spec.fault === "lying") return `Byzantine behavior of ${target} ${when}`;
  const isKilled = spec.fault === "crash" && spec.killed === true;
  return `${spec.fault} of ${target} ${isKilled ? "(process killed) " : ""}${when}`;
}

/** Describes faults, merging those that differ only in their target node. */
function faultTexts(faults: readonly FaultSpec[]): string[] {
  const groups = new Map<string, readonly [first: FaultSpec, nodes: Set<number>]>();
  for (const spec of faults) {
    const node = "node" in spec && typeof spec.node === "number" ? spec.node : undefined;
    const key = node === undefined ? faultText(spec) : faultOn(spec, "");
    if (!groups.has(key)) groups.set(key, [spec, new Set()]);
    if (node !== undefined) groups.get(key)?.[1].add(node);
  }
  return [...groups.values()].map(([spec, set]) => {
    if (set.size < 2) return faultText(spec);
    const nodes = [...set].sort((a, b) => a - b);
    const first = nodes[0];
    const last = nodes[nodes.length - 1];
    const isRange = nodes.length > 2 && last - first === nodes.length - 1;
    return faultOn(spec, `nodes ${isRange ? `${first} to ${last}` : nodes.join(", ")}`);
  });
}

/** Returns a note that lists the faults injected in the rows, or no note if there are none. */
export function faultNotes(rows: readonly Pick<StudyRow, "system">[]): string[] {
  const each = rows.map((row) => row.system.faults ?? []);
  const all = [...new Set(each.flatMap(faultTexts))];
  if (all.length === 0) return [];
  // Faults of different points must not read as if they struck together.
  const heading = faultTexts(each.flat()).length < all.length ? "Faults, by point" : "Faults";
  return [`${heading}: ${all.join("; ")}. Averages include the faults, so they can depend on the run length`];
}

/** Returns notes about `unsafe` settings and unchecked histories. Every table and chart shows them. */
export function unsafeNotes(rows: readonly StudyRow[]): string[] {
  const unsafe = new Set(
    rows.filter(({ system }) => system.settings.unsafe === true).map(({ system }) => system.protocol),
  );
  const notes = [...unsafe].map(
    (name) => `unsafe: ${name} runs with settings that may violate its guarantees`,
  );
  if (rows.some(({ judged }) => !judged)) notes.push("client histories were not checked for consistency");
  return notes;
}
