/** Parses and validates a service's replicas, limits, and placement. */
import { checkNestedKeys, unknownName } from "../errors.ts";
import type { AutoscalerInput, HealthCheckInput, ServiceInput, StoreInput } from "./description.ts";
import { count, FACTOR, type FieldReader, POSITIVE_TIME, SHARE, TIME, UNLIMITED } from "./fields.ts";
import type { BalancerOptions, Service } from "./graph.ts";

/** The balancer's policies that need nothing but the caller's own observations. */
export const POLICIES = [
  ...(["round-robin", "random", "least-connections", "d-choices", "peak-ewma", "hash-affinity"] as const),
] as const;

export const SERVICE_FIELDS = [
  "steps",
  "endpoints",
  "replicas",
  "servers",
  "workers",
  "cores",
  "scheduling",
  "pool",
  "sockets",
  "slowdown",
  "queue",
  "shed",
  "async",
  "policy",
  "healthCheck",
  "autoscaler",
  "zones",
  "at",
  "machine",
  "timeout",
  "external",
  "includesNetwork",
  "guessed",
];
export const STORE_FIELDS = ["store", "replicas", "servers", "settings", "zones", "at", "machine"];

type Given = ServiceInput & Partial<StoreInput>;
type Behavior = Pick<Service, "steps" | "allSteps" | "calls">;

/** Completes a service whose steps have been read. */
export function readService(fields: FieldReader, name: string, given: Given, behavior: Behavior): Service {
  const isStore = "store" in given;
  if (given.servers !== undefined && given.replicas !== undefined)
    throw fields.invalid(`${name}.servers`, "omitted, because it is an alias of replicas", given.servers);
  const key = given.servers === undefined ? "replicas" : "servers";
  const replicas = fields.number(`${name}.${key}`, given[key], count(1), isStore ? 3 : 1);
  const autoscaler = given.autoscaler === undefined ? null : readAutoscaler(fields, name, given, replicas);
  const external = fields.flag(`${name}.external`, given.external);
  const scheduling = choice(fields, `${name}.scheduling`, given.scheduling, ["shared", "fifo"]) ?? "shared";
  const cores = fields.number(
    `${name}.cores`,
    given.cores,
    scheduling === "fifo" ? count(1) : FACTOR,
    UNLIMITED,
  );
  const usualWorkers = isStore || external || cores < UNLIMITED ? UNLIMITED : 1;
  const workers =
    given.workers === "unlimited"
      ? UNLIMITED
      : fields.number(`${name}.workers`, given.workers, count(1), usualWorkers);
  if (autoscaler !== null && Math.min(workers, cores) === UNLIMITED)
    throw fields.invalid(`${name}.workers`, "limited for the autoscaler, unless cores is", "unlimited");
  return {
    name,
    servers: autoscaler?.servers ?? replicas,
    workers,
    cores,
    scheduling,
    slowdown: fields.number(`${name}.slowdown`, given.slowdown, FACTOR, 1),
    pools: readPools(fields, name, given.pool, behavior),
    sockets: readLimits(fields, `${name}.sockets`, given.sockets ?? {}),
    queue: fields.number(`${name}.queue`, given.queue, count(0), UNLIMITED),
    shed: fields.number(`${name}.shed`, given.shed, TIME, UNLIMITED),
    async: isStore || fields.flag(`${name}.async`, given.async),
    policy: choice(fields, `${name}.policy`, given.policy, POLICIES),
    healthCheck: given.healthCheck === undefined ? null : readChecks(fields, name, given.healthCheck),
    autoscaler,
    ...readPlacement(fields, name, given),
    external,
    isKnownUnlimited: external && given.workers === "unlimited",
    includesNetwork: fields.flag(`${name}.includesNetwork`, given.includesNetwork),
    guessed: fields.texts(`${name}.guessed`, given.guessed),
    store: isStore ? { protocol: String(given.store), settings: given.settings ?? {} } : null,
    ...behavior,
  };
}

function choice<Name extends string>(
  { where }: FieldReader,
  path: string,
  given: string | undefined,
  names: readonly Name[],
): Name | null {
  if (given === undefined || names.includes(given as Name)) return (given as Name | undefined) ?? null;
  throw unknownName(where, path, String(given), names);
}

function readPlacement(
  fields: FieldReader,
  name: string,
  { at, zones, machine }: Given,
): Pick<Service, "at" | "zones" | "machine"> {
  if (at !== undefined && typeof at !== "string")
    throw fields.invalid(`${name}.at`, "the name of a site", at);
  if (zones !== undefined) {
    fields.texts(`${name}.zones`, fields.list(`${name}.zones`, zones, 'a list such as ["a", "b"]'));
    if (at !== undefined) throw fields.invalid(`${name}.at`, "omitted with zones", at);
  }
  if (machine !== undefined && typeof machine !== "string") fields.number(`${name}.machine`, machine, SHARE);
  return { at: at ?? null, zones: zones ?? null, machine: machine ?? null };
}

function readLimits(
  fields: FieldReader,
  path: string,
  given: Readonly<Record<string, number>>,
): Map<number, number> {
  return new Map(
    fields
      .entries(path, given, '{ "TARGET": COUNT }')
      .map(([to, size]) => [fields.service(path, to), fields.number(`${path}.${to}`, size, count(1))]),
  );
}

/** Reads the default timeouts of a service's calls, by the index of the target. */
export function readTimeouts(
  fields: FieldReader,
  path: string,
  given: Given["timeout"] = {},
): Map<number, number> {
  return new Map(
    fields
      .entries(path, given, '{ "TARGET": TIME }')
      .map(([to, time]) => [fields.service(path, to), fields.number(`${path}.${to}`, time, POSITIVE_TIME)]),
  );
}

function readPools(
  fields: FieldReader,
  name: string,
  given: Given["pool"],
  { allSteps, calls }: Behavior,
): Map<number, number> {
  if (given === undefined || typeof given === "object")
    return readLimits(fields, `${name}.pool`, given === undefined ? {} : given);
  const size = fields.number(`${name}.pool`, given, count(1));
  const held = [...allSteps.values()].flatMap((step) => (step.kind === "hold" ? [step] : []));
  const targets = held.length > 0 ? held : calls;
  if (targets.length === 0)
    throw fields.invalid(`${name}.pool`, `omitted, because ${name} makes no calls`, size);
  return new Map(targets.map(({ to }) => [to, size]));
}

function readChecks(fields: FieldReader, name: string, given: HealthCheckInput): BalancerOptions {
  const path = `${name}.healthCheck`;
  checkNestedKeys(fields.where, path, given, ["interval", "fall", "rise"]);
  return {
    checkInterval: fields.number(`${path}.interval`, given.interval, POSITIVE_TIME),
    checkFall: fields.number(`${path}.fall`, given.fall, count(1), 3),
    checkRise: fields.number(`${path}.rise`, given.rise, count(1), 2),
  };
}

function readAutoscaler(
  fields: FieldReader,
  name: string,
  service: Given,
  replicas: number,
): BalancerOptions {
  const path = `${name}.autoscaler`;
  const given = service.autoscaler as AutoscalerInput;
  checkNestedKeys(fields.where, path, given, [
    "max",
    "min",
    "target",
    "interval",
    "delay",
    "window",
    "metricAge",
  ]);
  const servers = fields.number(`${path}.max`, given.max, count(replicas));
  const scaleMinimum = fields.number(`${path}.min`, given.min, count(1, servers), 1);
  return {
    servers,
    scaleMinimum,
    scaleFrom: Math.max(replicas, scaleMinimum),
    scaleTarget: fields.number(`${path}.target`, given.target, { ...FACTOR, max: 1 }, 0.7),
    scaleInterval: fields.number(`${path}.interval`, given.interval, POSITIVE_TIME, 15),
    scaleDelay: fields.number(`${path}.delay`, given.delay, TIME, 0),
    scaleWindow: fields.number(`${path}.window`, given.window, TIME, 300),
    metricAge: fields.number(`${path}.metricAge`, given.metricAge, TIME, 60),
  };
}
