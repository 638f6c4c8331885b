/** Reads the sampling ratio that a span states, and corrects for unequal ratios. */
import type { RawSpan } from "./formats.ts";
import type { Span } from "./spans.ts";

/** Reads OpenTelemetry's rejection threshold `th`, a hexadecimal fraction, or its predecessor, the exponent `p`. */
function ratioInState(state: string): number | undefined {
  const fields = /(?:^|,)\s*ot=([^,\s]*)/.exec(state)?.[1] ?? "";
  const threshold = /(?:^|;)th:([\da-f]{1,14})(?:;|$)/i.exec(fields)?.[1];
  if (threshold !== undefined) return 1 - Number.parseInt(threshold, 16) / 16 ** threshold.length;
  const exponent = Number(/(?:^|;)p:(\d+)(?:;|$)/.exec(fields)?.[1]);
  // An exponent of 63 marks a span that was not sampled at random.
  return exponent < 63 ? 2 ** -exponent : undefined;
}

/** Reads the tags of Jaeger's samplers, or Honeycomb's `SampleRate`. Jaeger's rate limiters state no ratio. */
function ratioInTags({ tags, resource }: RawSpan): number {
  const sampler = tags["sampler.type"];
  if (sampler === "const") return 1;
  if (sampler === "probabilistic") return Number(tags["sampler.param"]);
  return 1 / Number(tags.SampleRate ?? tags.sampleRate ?? resource.SampleRate);
}

/** Returns the probability with which a span was kept, or null if the span does not state it. */
export function samplingRatio(raw: RawSpan): number | null {
  const ratio = ratioInState(raw.state || String(raw.tags["w3c.tracestate"] ?? "")) ?? ratioInTags(raw);
  return ratio > 0 && ratio <= 1 ? ratio : null;
}

const weightOf = ({ ratio }: Span): number => 1 / (ratio ?? 1);

/** Returns the number of real requests that the traces represent. */
export const requestsBehind = (roots: readonly Span[]): number =>
  roots.reduce((sum, root) => sum + weightOf(root), 0);

/** Thins out traces to the lowest of their sampling ratios, so that each represents equally many requests. */
export function evenlySampled(roots: readonly Span[]): Span[] {
  const most = roots.reduce((max, root) => Math.max(max, weightOf(root)), 1);
  let credit = 0.5;
  return roots.filter((root) => {
    credit += weightOf(root) / most;
    if (credit < 1) return false;
    credit--;
    return true;
  });
}
