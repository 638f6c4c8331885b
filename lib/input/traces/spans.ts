/** Reduces a span to what the model needs. Query text, URLs, and all other attributes are dropped here. */
import type { RawSpan, SpanKind, SpanLink, Tags } from "./formats.ts";
import { firstWord, pathOf, withoutIds, withoutQuery } from "./routes.ts";
import { samplingRatio } from "./sampling.ts";

/** What a call to a database does with a connection. Calls to a cache usually share one connection. */
export type DatabaseUse = "connect" | "begin" | "query" | "end" | "cache";

/** Times are in microseconds. */
export interface Span {
  readonly id: string;
  parent: string;
  service: string;
  /** The namespaces of the service, of its Kubernetes pod, and of a call's target. Empty if they are not stated. */
  readonly namespace: string;
  readonly podNamespace: string;
  readonly peerNamespace: string;
  /** Identifies the replica, as far as the span does. */
  readonly instance: string;
  readonly kind: SpanKind;
  start: number;
  duration: number;
  /** The name of the endpoint if the span starts a trace, and whether that name is a declared route. */
  readonly request: string;
  readonly isRoute: boolean;
  /** For a client span, the target's name if no span of the target follows, and its host and port. */
  peer: string;
  readonly address: string;
  readonly database: DatabaseUse | null;
  children: Span[] | null;
  /** Time at the start of the span that was spent in a queue. */
  waited: number;
  /** For a client span, the part of its wait for a connection that the same request's other calls caused. */
  ownWait: number;
  /** Whether the span has an error status or an HTTP status of 500 or more. */
  readonly failed: boolean;
  /** The probability with which sampling kept the span, or null if it is not stated. */
  readonly ratio: number | null;
  /** Whether the span waits for messages from a queue. */
  readonly isPoll: boolean;
  /** For a consumer span or a poll, the spans that may have produced its messages. */
  readonly links: readonly SpanLink[] | null;
}

const INSTANCE = ["service.instance.id", "k8s.pod.name", "container.id", "client-uuid"];
const PEER = ["service.peer.name", "peer.service"];
const CACHES = /redis|memcache|valkey/;
const SQL_PEERS = /mysql|postgres|mariadb|oracle|mssql|sqlserver|mongo/;
export const LOCAL_HOST = /^(?:localhost|[\d.]+|.*:.*|)$/;
const METHOD = /^(?:HTTP )?(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS)\b ?(.*)$/is;
/** Matches a path with a parameter, as in `/users/{id}` or `/users/:id`. */
const TEMPLATE = /^(?=\/)[^?]*(?:\/:\w|\{[\w*])[^?]*$/;
/** Matches the path of a gRPC method, `/package.Service/Method`. */
const GRPC_PATH = /^\/(?:\w+\.)+[A-Z]\w*\/[A-Z]\w*$/;
/** Matches the operations with which clients of message brokers, SQS, and Redis wait for messages. */
const POLL =
  /^(?:receive|poll|ReceiveMessage|b[lr]pop|brpoplpush|blmove|b[lz]mpop|bzpopm(?:in|ax)|xreadgroup)\b/i;
/** Keys of a description that are not services. */
const RESERVED = ["clients", "format"];

/** Returns the first of several attributes. Old and new names of the same attribute coexist. */
function tag(tags: Tags, ...names: readonly string[]): string {
  for (const name of names) {
    const value = tags[name];
    if (typeof value === "number" || (typeof value === "string" && value !== "")) return String(value);
  }
  return "";
}

const urlOf = ({ tags }: RawSpan): string =>
  tag(tags, "url.full", "http.url", "url.path", "http.target", "http.path");

const statementOf = ({ tags }: RawSpan): string =>
  tag(tags, "db.query.text", "db.statement", "sql.query", "cassandra.query");
const systemOf = ({ tags }: RawSpan): string => tag(tags, "db.system.name", "db.system", "db.type");
const peerOf = ({ remote, tags }: RawSpan): string => remote ?? tag(tags, ...PEER);

/** Returns an RPC's `service/method`. Newer conventions put both into `rpc.method`. */
function rpcOf({ tags }: RawSpan): string {
  const service = tag(tags, "rpc.service");
  const method = tag(tags, "rpc.method").replace(/^\/|^_OTHER$/, "");
  return service === "" || method === "" || method.includes("/") ? method : `${service}/${method}`;
}

function isPoll(raw: RawSpan, system: string): boolean {
  if (raw.kind === "server" || raw.kind === "producer") return false;
  if (system !== "") return CACHES.test(system) && POLL.test(statementOf(raw) || raw.name);
  const operation = tag(
    raw.tags,
    "messaging.operation.type",
    "messaging.operation",
    "messaging.operation.name",
  );
  return operation === "" ? raw.tags["rpc.method"] === "ReceiveMessage" : POLL.test(operation);
}

function databaseOf(raw: RawSpan): string {
  const { remote = "", kind } = raw;
  if (kind !== "client" && kind !== "internal") return "";
  const system = systemOf(raw).toLowerCase();
  if (system !== "") return system.replace("postgresql", "postgres");
  if (statementOf(raw) !== "") return remote || "database";
  return CACHES.test(remote) || SQL_PEERS.test(remote) ? remote : "";
}

const hostOf = ({ tags }: RawSpan): string => tag(tags, "server.address", "net.peer.name", "peer.hostname");
const portOf = ({ tags }: RawSpan): string => tag(tags, "server.port", "net.peer.port");
const addressOf = (host: string, port: string): string => (host === "" ? "" : `${host}:${port}`);

function databaseUse(raw: RawSpan, system: string): DatabaseUse {
  const { name, tags } = raw;
  if (CACHES.test(system)) return "cache";
  const statement = statementOf(raw);
  if (statement === "" && /connect(?:ion)?$|\bacquire\b/i.test(name)) return "connect";
  const verb = (
    statement ||
    tag(tags, "db.operation.name", "db.operation") ||
    name.replace(/^.*:/, "")
  ).trimStart();
  if (/^(?:begin|start transaction)\b/i.test(verb)) return "begin";
  return /^(?:commit|rollback(?! to))\b/i.test(verb) ? "end" : "query";
}

function requestOf(raw: RawSpan): readonly [name: string, isRoute: boolean] {
  const rpc = rpcOf(raw);
  if (rpc !== "") return [raw.name === `/${rpc}` ? raw.name : rpc, true];
  const name = withoutQuery(raw.name);
  const [, verb = "", rest = ""] = METHOD.exec(name) ?? [];
  const method = (tag(raw.tags, "http.request.method", "http.method") || verb).toUpperCase();
  const route = tag(raw.tags, "http.route", "url.template");
  if (route !== "") return [`${method} ${route}`.trim(), true];
  if (TEMPLATE.test(rest)) return [`${method} ${withoutIds(rest)}`, true];
  const url = (name.startsWith("/") ? name : urlOf(raw)) || (rest.startsWith("/") ? rest : "");
  if (GRPC_PATH.test(pathOf(url)) && method !== "GET") return [`${method} ${pathOf(url)}`.trim(), true];
  if (url !== "") return [`${method} ${withoutIds(pathOf(url))}`.trim(), false];
  // An unknown client may name its spans after whole commands, in any query language.
  const isCommand = (raw.kind === "client" && !isPoll(raw, "")) || systemOf(raw) + statementOf(raw) !== "";
  const kept = isCommand ? verb || firstWord(name) : name.replace(/\?.*/s, "").trim();
  return [withoutIds(kept).slice(0, 100) || "request", false];
}

/** Converts spans, and shares their repeated strings. */
export class SpanReducer {
  /** For each target that was named after the path of the calls to it, that path. */
  readonly paths = new Map<string, string>();
  private readonly strings = new Map<string, string>();
  private readonly untraced: readonly (readonly [service: string, path: string])[];

  /** @param untraced the external services, each with the path of the calls to it */
  constructor(untraced: readonly (readonly [service: string, path: string])[]) {
    this.untraced = [...untraced].sort((a, b) => b[1].length - a[1].length);
  }

  reduce(raw: RawSpan): Span {
    const system = databaseOf(raw);
    const kind = system === "" ? raw.kind : "client";
    const isCall = kind === "client";
    const mayBeRoot = raw.parent === "" || !isCall;
    const [request, isRoute] =
      system !== "" ? [system, true] : mayBeRoot ? requestOf(raw) : ["request", true];
    const [peer, address] =
      system !== ""
        ? [system, addressOf(hostOf(raw) || tag(raw.tags, ...PEER), portOf(raw))]
        : isCall
          ? this.targetOf(raw)
          : ["", ""];
    const process = `${tag(raw.resource, "host.name", "hostname", "ip")} ${tag(raw.resource, "process.pid")}`;
    const polls = isPoll(raw, system);
    return {
      id: raw.id,
      parent: raw.parent,
      service: this.named(raw.service),
      namespace: this.shared(tag(raw.resource, "service.namespace")),
      podNamespace: this.shared(tag(raw.resource, "k8s.namespace.name")),
      peerNamespace: isCall && system === "" ? this.shared(tag(raw.tags, "service.peer.namespace")) : "",
      instance: this.shared(tag(raw.resource, ...INSTANCE) || process),
      kind,
      start: raw.start,
      duration: raw.duration,
      request: this.shared(request),
      isRoute,
      peer: isCall ? this.named(peer) : "",
      address: this.shared(address),
      database: system === "" ? null : databaseUse(raw, system),
      children: null,
      waited: 0,
      ownWait: 0,
      failed: raw.failed || Number(tag(raw.tags, "http.response.status_code", "http.status_code")) >= 500,
      ratio: samplingRatio(raw),
      isPoll: polls,
      links: kind === "consumer" || polls ? raw.links : null,
    };
  }

  private targetOf(raw: RawSpan): readonly [peer: string, address: string] {
    const url = urlOf(raw);
    const path = pathOf(url);
    const isUnder = (prefix: string): boolean =>
      [path, withoutIds(path)].some(
        (one) => one.endsWith(prefix) || one.startsWith(prefix.replace(/\/?$/, "/")),
      );
    const stated = url === "" ? undefined : this.untraced.find(([, prefix]) => isUnder(prefix));
    if (stated !== undefined) return [stated[0], ""];
    const [, urlHost = "", urlPort = ""] = /^\w+:\/\/(?:[^/@]*@)?([^/:?#]*):?(\d*)/.exec(url) ?? [];
    const host = hostOf(raw) || urlHost;
    const address = addressOf(host, portOf(raw) || urlPort);
    const named = peerOf(raw) || tag(raw.tags, "rpc.service") || rpcOf(raw).replace(/\/?[^/]*$/, "");
    if (named !== "" || !LOCAL_HOST.test(host)) return [named || host, address];
    const [, prefix, word] = /^((?:\/api|\/v\d+)*\/([\w-]+))/.exec(withoutIds(path)) ?? [];
    if (word !== undefined) this.paths.set(word, prefix);
    return [word ?? "untraced", address];
  }

  /** Returns a service's name, avoiding the names that a description reserves. */
  named(name: string): string {
    return this.shared(
      RESERVED.includes(name) || name in Object.prototype ? `${name}-service` : name || "unknown",
    );
  }

  private shared(text: string): string {
    const known = this.strings.get(text);
    if (known !== undefined) return known;
    this.strings.set(text, text);
    return text;
  }
}
