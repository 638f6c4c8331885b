/** Parses and validates the description of a deployment. */

import { isFields } from "../collections/records.ts";
import { checkNestedKeys, DomainError, show, UsageError, unknownName } from "../errors.ts";
import { readFormat } from "../file-format.ts";
import { LIMITS, scanJson } from "../limits.ts";
import type { ClientsInput, ServiceInput, ServicesInput } from "./description.ts";
import { FACTOR, FieldReader, SHARE } from "./fields.ts";
import { callsIn, type Entry, type Service, type ServiceGraph, type Steps } from "./graph.ts";
import { readService, readTimeouts, SERVICE_FIELDS, STORE_FIELDS } from "./read-service.ts";
import { StepReader } from "./read-steps.ts";

export const CLIENT_FIELDS = ["mix", "rate", "warnings"];
const RATE = { dimension: "rate", above: 0, meaning: "rate" } as const;
/** Number of parsed descriptions that are kept. Every node and every check of a system needs its graph. */
const CACHE_SIZE = 8;
const cache: { text: string; readonly graph: ServiceGraph }[] = [];

/** Whether an entry of a description is the traffic. An ordinary service may also be named "clients". */
export const isTraffic = (name: string, given: unknown): boolean =>
  name === "clients" && isFields(given) && CLIENT_FIELDS.some((field) => field in given);

/**
 * Parses and validates a deployment, given as an object or a JSON string.
 *
 * @throws UsageError if a name is unknown, a service is unreachable, or the calls form a cycle
 * @throws DomainError if a value is invalid, or the graph is too deep or causes too many calls
 */
export function readGraph(where: string, given: ServicesInput | string): ServiceGraph {
  if (typeof given !== "string") return parse(where, given);
  const known = cache.find(({ text }) => text === given);
  if (known !== undefined) {
    // Keep this copy of the text, so that the next comparison need not read it.
    known.text = given;
    return known.graph;
  }
  const graph = parse(where, descriptionIn(where, given));
  if (cache.unshift({ text: given, graph }) > CACHE_SIZE) cache.pop();
  return graph;
}

export const readServices = (where: string, given: ServicesInput | string): readonly Service[] =>
  readGraph(where, given).services;

/** Checks and removes a description's format version. An ordinary service may also be named "format". */
export function withoutFormat<Description extends object>(where: string, given: Description): Description {
  if (!isFields(given) || !("format" in given) || isFields(given.format)) return given;
  const { format, ...description } = given;
  readFormat(where, "deployment", format);
  return description as Description;
}

/** Parses a description's JSON, and validates only its format version. */
export function descriptionIn(where: string, text: string): ServicesInput {
  if (scanJson(`${where}: services`, [text], LIMITS.fleetNodes) > LIMITS.fleetNodes)
    throw new DomainError(
      `${where}: a graph must have <= ${LIMITS.fleetNodes} services, and a service as many steps, got more`,
    );
  try {
    return withoutFormat(where, JSON.parse(text));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new DomainError(`${where}: services must be JSON, got ${(error as Error).message}`);
  }
}

/** Number of services above which parsing all of them takes noticeable time. */
const LARGE_GRAPH = 10_000;

const chainError = (where: string, first: string, last: string): DomainError =>
  new DomainError(
    `${where}: a chain of calls must have <= ${LIMITS.callDepth} services, got more from ${first} through ${last}`,
  );

/** Follows the plain calls of an unparsed graph, so that a huge chain is rejected after its first few services. */
function rejectLongChain(where: string, input: ServicesInput, first: string): void {
  const seen = new Set<string>();
  const visit = (name: string, depth: number): void => {
    if (seen.has(name)) return;
    if (depth > LIMITS.callDepth) throw chainError(where, first, name);
    seen.add(name);
    const { steps } = Object(input[name]) as { readonly steps?: unknown };
    for (const step of Array.isArray(steps) ? steps : [])
      if (typeof step?.call === "string") visit(step.call, depth + 1);
  };
  visit(first, 1);
}

function parse(where: string, input: ServicesInput): ServiceGraph {
  const names = isFields(input) ? Object.keys(input).filter((name) => !isTraffic(name, input[name])) : [];
  if (names.length === 0)
    throw new DomainError(`${where}: services must be { NAME: { steps: [...] } }, got ${show(input)}`);
  if (names.length > LIMITS.fleetNodes)
    throw new DomainError(
      `${where}: a graph must have <= ${LIMITS.fleetNodes} services, got ${names.length}`,
    );
  if (names.length > LARGE_GRAPH) rejectLongChain(where, input, names[0]);
  const fields = new FieldReader(where, names);
  const given = names.map((name) => input[name] as ServiceInput);
  for (const [i, one] of given.entries())
    checkNestedKeys(where, names[i], one, isFields(one) && "store" in one ? STORE_FIELDS : SERVICE_FIELDS);
  const reader = new StepReader(
    fields,
    given.map(({ slowdown }, i) => fields.number(`${names[i]}.slowdown`, slowdown, FACTOR, 1)),
    given.map(({ timeout }, i) => readTimeouts(fields, `${names[i]}.timeout`, timeout)),
  );
  const programs = given.map((one, service) => programsOf(fields, reader, one, service));
  const clients = (isTraffic("clients", input.clients) ? input.clients : {}) as ClientsInput;
  checkNestedKeys(where, "clients", clients, CLIENT_FIELDS);
  const entries = entriesOf(fields, reader, clients, programs);
  for (const { call, path, endpoint } of reader.open)
    call.steps = programOf(fields, programs[call.to], names[call.to], path, endpoint);
  const services = given.map((one, i) => {
    const behavior = { allSteps: reader.allSteps[i], calls: reader.calls[i] };
    return readService(fields, names[i], one, { steps: programs[i].get(undefined) ?? [], ...behavior });
  });
  checkCalls(where, services, entries);
  const calls = [...entries.map(({ call }) => call), ...reader.calls.flat()];
  return {
    services,
    entries,
    calls: new Map(calls.map((call) => [call.id, call])),
    rate: clients.rate === undefined ? null : fields.number("clients.rate", clients.rate, RATE),
    isTraced: reader.isTraced,
    warnings: fields.texts("clients.warnings", clients.warnings),
  };
}

/** A service's lists of steps by endpoint. The key of its own `steps` is undefined. */
type Programs = ReadonlyMap<string | undefined, Steps>;

function programsOf(fields: FieldReader, reader: StepReader, given: ServiceInput, service: number): Programs {
  const name = fields.names[service];
  const scope = { service, held: [] };
  const programs = new Map<string | undefined, Steps>();
  if ("store" in given) programs.set(undefined, []);
  if (given.steps !== undefined) programs.set(undefined, reader.steps(`${name}.steps`, given.steps, scope));
  for (const [endpoint, one] of fields.entries(
    `${name}.endpoints`,
    given.endpoints ?? {},
    "{ NAME: { steps } }",
  ))
    programs.set(endpoint, reader.endpoint(`${name}.endpoints.${endpoint}`, one, scope));
  return programs;
}

const endpointsOf = (programs: Programs): string[] => [...programs.keys()].flatMap((name) => name ?? []);

function programOf(
  fields: FieldReader,
  programs: Programs,
  name: string,
  path: string,
  endpoint?: string,
): Steps {
  const steps = programs.get(endpoint);
  if (steps !== undefined) return steps;
  const known = endpointsOf(programs);
  if (endpoint !== undefined) throw unknownName(fields.where, `endpoint of ${name}`, String(endpoint), known);
  if (known.length > 0) throw fields.invalid(`${path}.endpoint`, `one of ${known.join(", ")}`, undefined);
  throw fields.invalid(`${name}.steps`, 'a list such as [{ work: "1 ms" }]', undefined);
}

function entriesOf(
  fields: FieldReader,
  reader: StepReader,
  { mix }: ClientsInput,
  programs: readonly Programs[],
): Entry[] {
  const { where, names } = fields;
  if (mix === undefined && (programs[0].has(undefined) || programs[0].size === 0))
    return [{ endpoint: null, share: 1, call: reader.call("clients", { call: names[0] }, null, -1) }];
  const weights =
    mix === undefined
      ? endpointsOf(programs[0]).map((name) => [name, 1] as const)
      : fields
          .entries("clients.mix", mix, "{ ENDPOINT: SHARE }")
          .map(([name, share]) => [name, fields.number(`clients.mix.${name}`, share, SHARE)] as const);
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  if (total === 0) throw fields.invalid("the total of clients.mix", "> 0", 0);
  return weights.map(([endpoint, weight], i) => {
    const call = names[programs.findIndex((one) => one.has(endpoint))];
    if (call === undefined) throw unknownName(where, "endpoint", endpoint, programs.flatMap(endpointsOf));
    return {
      endpoint,
      share: weight / total,
      call: reader.call("clients", { call, endpoint }, null, -1 - i),
    };
  });
}

/** The size of the call tree below a list of steps. */
interface CallTree {
  /** Number of services in the longest chain, including this one. */
  readonly depth: number;
  readonly calls: number;
}

/** Rejects cycles, call trees that exceed the limits, and services that nothing calls. */
function checkCalls(where: string, services: readonly Service[], entries: readonly Entry[]): void {
  type Target = Pick<Entry["call"], "to" | "steps">;
  const trees = new Map<Steps, CallTree>();
  const visit = (target: Target, path: readonly Target[]): CallTree => {
    const chain = [...path, target];
    if (path.some(({ steps }) => steps === target.steps))
      throw new UsageError(
        `${where}: services must not call each other in a cycle, got ${chain.map(({ to }) => services[to].name).join(" → ")}`,
      );
    const known = trees.get(target.steps);
    if (path.length + (known?.depth ?? 1) > LIMITS.callDepth)
      throw chainError(where, services[chain[0].to].name, services[target.to].name);
    if (known !== undefined) return known;
    const below = callsIn(target.steps).map(([call, times]) => ({ times, ...visit(call, chain) }));
    const tree = {
      depth: 1 + below.reduce((most, { depth }) => Math.max(most, depth), 0),
      calls: below.reduce((sum, { calls, times }) => sum + times * (1 + calls), 0),
    };
    trees.set(target.steps, tree);
    return tree;
  };
  const calls = Math.ceil(entries.reduce((most, { call }) => Math.max(most, visit(call, []).calls), 0));
  if (calls > LIMITS.callsPerRequest)
    throw new DomainError(
      `${where}: a request must cause <= ${LIMITS.callsPerRequest} calls, got ${calls < 1e7 ? calls : `about ${calls.toExponential(0)}`}; reduce the fan-out`,
    );
  const called = new Set(entries.map(({ call }) => call.to));
  for (const index of called) for (const { to } of services[index].calls) called.add(to);
  const unreachable = services.find((_, i) => !called.has(i));
  if (unreachable !== undefined)
    throw new UsageError(
      `${where}: ${unreachable.name} must be reachable from ${services[entries[0].call.to].name}, but no chain of calls leads to it`,
    );
}
