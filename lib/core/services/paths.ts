/** Reads and changes the values of a description by path, such as `stock.replicas` or `web.steps[1].timeout`. */

import { isFields } from "../collections/records.ts";
import { DomainError, show, UsageError, unknownName } from "../errors.ts";
import type { ServiceInput, ServicesInput } from "./description.ts";
import { descriptionIn, isTraffic } from "./read-graph.ts";

type Tree = Record<string, unknown>;

/** The values of numeric fields that a description may leave out. */
const DEFAULTS: Readonly<Tree> = { replicas: 1, slowdown: 1 };

/** Whether a setting's name is a path into the description. */
export const isServicePath = (name: string): boolean => name.includes(".");

/** Says where the steps are of a service or an endpoint that has no `steps` of its own. */
function placeOfSteps(keys: readonly string[], tree: unknown): string {
  const { endpoints, traces } = Object(tree) as Tree;
  const owner = keys.join(".");
  const [name, endpoint] = Object.entries(isFields(endpoints) ? endpoints : {})[0] ?? [];
  const isTraced = (traces ?? Object(endpoint).traces) !== undefined;
  if (name === undefined && !isTraced) return `${owner} has no steps of its own`;
  const [field, inner] = name === undefined ? ["traces", ""] : ["endpoints", `.endpoints.${name}`];
  const example = `${owner}${inner}${isTraced ? ".traces[0]" : ""}.steps[0]`;
  return `the steps of ${owner} are under ${field}, as in "${example}"; ${keys[0]}.timeout.TARGET sets the timeout of all calls to a target`;
}

/** Splits a path into keys. Names may contain dots, so the longest existing name matches first. */
function keysOf(where: string, description: Tree, path: string): string[] {
  const keys: string[] = [];
  let rest = `${path.replace(/\[(\d+)\]/g, ".$1")}.`;
  let tree = description as unknown;
  while (rest !== "") {
    const known = typeof tree === "object" && tree !== null ? Object.keys(tree) : [];
    const [match] = known.filter((name) => rest.startsWith(`${name}.`)).sort((a, b) => b.length - a.length);
    const key = match ?? rest.slice(0, rest.indexOf("."));
    const isClosed =
      keys.length === 0 ? key !== "clients" : Array.isArray(tree) || keys.at(-1) === "endpoints";
    if (match === undefined && (isClosed || key in Object.prototype))
      throw unknownName(`${where}: ${path}`, keys.length === 0 ? "service" : "entry", key, known);
    if (match === undefined && key === "steps" && /^steps\.\d/.test(rest))
      throw new UsageError(`${where}: ${path} does not exist, because ${placeOfSteps(keys, tree)}`);
    keys.push(key);
    rest = rest.slice(key.length + 1);
    tree = match === undefined ? undefined : (tree as Tree)[key];
  }
  return keys;
}

/** Returns the value at a path, or undefined if it has none. */
export function valueAt(where: string, text: string, path: string): unknown {
  const description = descriptionIn(where, text) as Tree;
  const keys = keysOf(where, description, path);
  const service = description[keys[0]] as Tree | undefined;
  if (keys[1] === "replicas" || keys[1] === "servers")
    return service?.replicas ?? service?.servers ?? (service?.store === undefined ? 1 : 3);
  return (
    keys.reduce<unknown>((tree, key) => (tree as Tree | undefined)?.[key], description) ?? DEFAULTS[keys[1]]
  );
}

/** Parses a setting's text as JSON if it is a number, a boolean, a list, or an object. `none` removes a value. */
function parseValue(where: string, path: string, text: string): unknown {
  if (text === "none") return undefined;
  if (text !== "" && Number.isFinite(Number(text))) return Number(text);
  if (!/^(?:true$|false$|[[{])/.test(text)) return path.endsWith(".zones") ? text.split(",") : text;
  try {
    return JSON.parse(text);
  } catch {
    throw new DomainError(`${where}: ${path} must be JSON, got ${show(text)}`);
  }
}

function assign(where: string, description: Tree, path: string, value: unknown): string[] {
  const keys = keysOf(where, description, path);
  let tree = description;
  for (const key of keys.slice(0, -1)) {
    tree[key] ??= {};
    if (typeof tree[key] !== "object")
      throw new UsageError(`${where}: ${path} does not exist, because ${key} is ${show(tree[key])}`);
    tree = tree[key] as Tree;
  }
  const [name, field] = keys;
  if (keys.length === 2 && (field === "replicas" || field === "servers"))
    tree.replicas = tree.servers = undefined;
  tree[keys[keys.length - 1]] = value;
  const service = description[name] as Tree;
  if (Array.isArray(service.guessed))
    service.guessed = service.guessed.filter((one) => one !== (field === "servers" ? "replicas" : field));
  return keys;
}

/** Scales the shares that were not changed, so that each changed share is its fraction of all requests. */
function rescaleMix(where: string, mix: Record<string, number>, changed: readonly string[]): void {
  const others = Object.keys(mix).filter((name) => !changed.includes(name));
  const [fixed, rest] = [changed, others].map((names) =>
    names.reduce((sum, name) => sum + (mix[name] ?? 0), 0),
  );
  if (!(rest > 0) || typeof fixed !== "number") return;
  if (fixed > 1 + 1e-9)
    throw new DomainError(`${where}: the shares in clients.mix must total <= 1, got ${fixed}`);
  for (const name of others) mix[name] *= Math.max(0, 1 - fixed) / rest;
}

/**
 * Returns a description's JSON with the values at some paths replaced. The result is not validated.
 *
 * @throws UsageError if a path names an unknown service or list entry
 */
export function withPaths(where: string, text: string, values: Readonly<Record<string, string>>): string {
  if (Object.keys(values).length === 0) return text;
  const description = descriptionIn(where, text) as Tree;
  if (!isFields(description)) return text;
  const first = Object.entries(description).find((entry) => !isTraffic(...entry))?.[1] as
    | ServiceInput
    | undefined;
  if (Object.keys(values).some((path) => path.startsWith("clients.mix."))) {
    const even = Object.fromEntries(Object.keys(first?.endpoints ?? {}).map((name) => [name, 1]));
    description.clients = { mix: even, ...(description.clients as Tree) };
  }
  const changed = Object.entries(values)
    .map(([path, value]) => assign(where, description, path, parseValue(where, path, value)))
    .flatMap(([name, field, endpoint]) => (name === "clients" && field === "mix" ? (endpoint ?? []) : []));
  if (changed.length > 0)
    rescaleMix(where, (description.clients as { mix: Record<string, number> }).mix, changed);
  return JSON.stringify(description);
}

/** Gives the CPU limit `cores` to each of the deployment's own services that has none. */
export function withCores(description: ServicesInput, cores: number): ServicesInput {
  const limited = Object.entries(description).map(([name, given]) => {
    const service = given as ServiceInput;
    const isExempt = isTraffic(name, given) || "store" in given || service.external || "cores" in given;
    return [name, isExempt ? given : { workers: 1, ...service, cores }];
  });
  return Object.fromEntries(limited);
}
