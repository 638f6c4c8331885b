/** Tells apart services that have the same name in different namespaces. */

import type { Span } from "./spans.ts";

/** Renames such services, and the targets of calls to them, to `NAME.NAMESPACE`. Other names stay as they are. */
export function qualifyNames(spans: readonly Span[]): void {
  const callsTo = Map.groupBy(
    spans.filter(({ peerNamespace }) => peerNamespace !== ""),
    ({ peer }) => peer,
  );
  const spansOf = Map.groupBy(spans, ({ service }) => service);
  for (const name of new Set([...spansOf.keys(), ...callsTo.keys()])) {
    const own = spansOf.get(name) ?? [];
    const calls = callsTo.get(name) ?? [];
    const stated = new Set(own.map(({ namespace }) => namespace));
    // Collectors add the pod's namespace, and miss some spans. Its absence therefore means nothing.
    const isByPod = stated.size < 2 && new Set(own.flatMap((span) => span.podNamespace || [])).size > 1;
    const namespaceOf = (span: Span): string => (isByPod ? span.podNamespace : span.namespace);
    const called = new Set([...stated, ...calls.map(({ peerNamespace }) => peerNamespace)]);
    called.delete("");
    if (!isByPod && stated.size < 2 && called.size < 2) continue;
    for (const span of own) if (namespaceOf(span) !== "") span.service = `${name}.${namespaceOf(span)}`;
    for (const call of calls) call.peer = `${name}.${call.peerNamespace}`;
  }
}
