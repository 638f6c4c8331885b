/** Reads the spans of a record in OTLP JSON, Tempo's variant of it, Jaeger JSON, or Zipkin v2 JSON. */
import { DataError } from "../../core/errors.ts";

export type SpanKind = "internal" | "server" | "client" | "producer" | "consumer";
export type Tags = Readonly<Record<string, unknown>>;

/** Refers to a span, usually in another trace. */
export interface SpanLink {
  readonly trace: string;
  readonly id: string;
}

/** A span as a file states it. Times are in whole microseconds, or NaN if they are missing. */
export interface RawSpan {
  readonly trace: string;
  readonly id: string;
  /** Empty for a root. */
  readonly parent: string;
  readonly service: string;
  readonly name: string;
  readonly kind: SpanKind;
  readonly start: number;
  readonly duration: number;
  /** The attributes of the span, and those of the process that recorded it. */
  readonly tags: Tags;
  readonly resource: Tags;
  /** The called service's name, if the format has a field for it. */
  readonly remote: string | undefined;
  /** Whether the span has an error status. */
  readonly failed: boolean;
  readonly links: readonly SpanLink[];
  /** The W3C `tracestate`, if the format has a field for it. */
  readonly state: string;
}

/** Parsed JSON, in which any field may be missing. */
interface Json {
  readonly [field: string]: Json | undefined;
}

/** In the order of OTLP's numbers. */
const KINDS: readonly SpanKind[] = ["internal", "internal", "server", "client", "producer", "consumer"];

const list = (value: unknown): readonly Json[] => (Array.isArray(value) ? value : []);
const text = (value: unknown): string =>
  typeof value === "string" || typeof value === "number" ? String(value) : "";
const time = (value: unknown): number =>
  text(value) === "" || !(Number(value) >= 0) ? Number.NaN : Number(value);
/** An ID of zeros means "none". */
const parentId = (value: unknown): string => (/^0*$/.test(text(value)) ? "" : text(value));

const linksOf = (links: unknown): SpanLink[] =>
  list(links).map((link) => ({
    trace: text(link.traceId ?? link.trace_id ?? link.traceID),
    id: text(link.spanId ?? link.span_id ?? link.spanID),
  }));

/** Jaeger and Zipkin state a span's status in its tags. */
const hasErrorTag = (tags: Tags): boolean =>
  String(tags.error ?? false) !== "false" || tags["otel.status_code"] === "ERROR";

function kindOf(value: unknown): SpanKind {
  if (typeof value === "number") return KINDS[value] ?? "internal";
  const name = text(value).toLowerCase().replace("span_kind_", "");
  return KINDS.find((kind) => kind === name) ?? "internal";
}

/** Converts a list of `{ key, value }` to an object. OTLP wraps each value in a field that names its type. */
function tagsOf(attributes: unknown): Tags {
  const tags: Record<string, unknown> = {};
  for (const { key, value } of list(attributes))
    tags[text(key)] =
      typeof value === "object" ? (value?.stringValue ?? value?.intValue ?? value?.doubleValue) : value;
  return tags;
}

/** Splits nanoseconds, which exceed the precision of a number, into microseconds and the rest. */
function splitNanos(value: unknown): readonly [micros: number, nanos: number] {
  const digits = text(value);
  if (!/^\d+$/.test(digits) || digits === "0") return [Number.NaN, 0];
  return [Number(digits.slice(0, -3)), Number(digits.slice(-3))];
}

function otlpSpans(batch: Json, sink: (span: RawSpan) => void): void {
  const resource = tagsOf(batch.resource?.attributes);
  for (const scope of list(batch.scopeSpans ?? batch.scope_spans ?? batch.instrumentationLibrarySpans))
    for (const span of list(scope.spans)) {
      const [start, startRest] = splitNanos(span.startTimeUnixNano ?? span.start_time_unix_nano);
      const [end, endRest] = splitNanos(span.endTimeUnixNano ?? span.end_time_unix_nano);
      sink({
        trace: text(span.traceId ?? span.trace_id),
        id: text(span.spanId ?? span.span_id),
        parent: parentId(span.parentSpanId ?? span.parent_span_id),
        service: text(resource["service.name"]),
        name: text(span.name),
        kind: kindOf(span.kind),
        start,
        duration: time(Math.round(end - start + (endRest - startRest) / 1000)),
        tags: tagsOf(span.attributes),
        resource,
        remote: undefined,
        failed: /^2$|ERROR$/i.test(text(span.status?.code)),
        links: linksOf(span.links),
        state: text(span.traceState ?? span.trace_state),
      });
    }
}

function jaegerSpans(trace: Json, sink: (span: RawSpan) => void): void {
  for (const span of list(trace.spans)) {
    const process = span.process ?? trace.processes?.[text(span.processID)];
    const tags = tagsOf(span.tags);
    const references = list(span.references).filter(
      ({ traceID }) => (traceID ?? span.traceID) === span.traceID,
    );
    const parent = references.find(({ refType }) => text(refType) === "CHILD_OF") ?? references[0];
    // The parent does not wait for a span that merely follows from it.
    const follows = text(parent?.refType) === "FOLLOWS_FROM" && kindOf(tags["span.kind"]) === "server";
    sink({
      trace: text(span.traceID ?? trace.traceID),
      id: text(span.spanID),
      parent: parentId(parent?.spanID ?? span.parentSpanID),
      service: text(process?.serviceName),
      name: text(span.operationName),
      kind: follows ? "consumer" : kindOf(tags["span.kind"]),
      start: time(span.startTime),
      duration: time(span.duration),
      tags,
      resource: tagsOf(process?.tags),
      remote: undefined,
      failed: hasErrorTag(tags),
      links: linksOf(span.references),
      state: "",
    });
  }
}

function zipkinSpan(span: Json): RawSpan {
  const tags = span.tags ?? {};
  const { serviceName, ipv4, ipv6 } = span.localEndpoint ?? {};
  return {
    trace: text(span.traceId),
    id: text(span.id),
    parent: parentId(span.parentId),
    service: text(serviceName),
    name: text(span.name),
    kind: kindOf(span.kind),
    start: time(span.timestamp) || Number.NaN,
    duration: time(span.duration),
    tags,
    resource: (ipv4 ?? ipv6) === undefined ? tags : { ...tags, ip: ipv4 ?? ipv6 },
    remote: text(span.remoteEndpoint?.serviceName) || undefined,
    failed: hasErrorTag(tags),
    links: [],
    state: "",
  };
}

/**
 * Passes a record's spans to `sink`, and returns the name of its format. Returns null if it has no spans in a
 * known format.
 *
 * @param where the file and line, for errors
 * @throws DataError for tracing data that lacks whole traces
 */
export function readSpans(where: string, given: object, sink: (span: RawSpan) => void): string | null {
  const record = given as Json;
  if (record.scopeSpans ?? record.scope_spans ?? record.instrumentationLibrarySpans) {
    otlpSpans(record, sink);
    return "OTLP";
  }
  if (list(record.spans)[0]?.spanID !== undefined && record.rootServiceName === undefined) {
    jaegerSpans(record, sink);
    return "Jaeger";
  }
  if (record.binaryAnnotations !== undefined)
    throw new DataError(
      `${where}: Zipkin spans must be in the v2 format, got v1; export them from /api/v2/traces`,
    );
  if (record.traceId !== undefined && record.id !== undefined) {
    sink(zipkinSpan(record));
    return "Zipkin";
  }
  if ((list(record.traces)[0] ?? record).traceID !== undefined && record.spans === undefined)
    throw new DataError(
      `${where}: file must hold whole traces, got the results of a Tempo search; fetch each trace from /api/traces/ID into a folder`,
    );
  return null;
}
