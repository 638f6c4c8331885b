/** Learns the causal graph of a request: the sets of arrivals that trigger each message, disk write, and reply. */
import { meanOf } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { nearestNodes } from "../../simulation/nearest-nodes.ts";
import { replyQuorumOf } from "../../simulation/protocol.ts";
import { type Action, NoStructure, type Recorded, Replay, type Trial } from "./replay.ts";
import { learnTrigger, type Trigger } from "./triggers.ts";

/** A step starts once `needed` of the steps in `after` have completed. A step without an action takes no time. */
export interface Step {
  /** Index into the graph's actions, or -1. */
  readonly action: number;
  readonly needed: number;
  readonly after: readonly number[];
}

interface Wiring {
  /** The steps in causal order, starting with the request. The reply depends on none of the steps after it. */
  readonly steps: readonly Step[];
  /** The reply that ends the commit latency. */
  readonly reply: number;
  /** The replies of which the client waits for `needed`. */
  readonly replies: readonly number[];
  readonly needed: number;
}

export interface Graph extends Wiring {
  readonly actions: readonly Action[];
  /** Fraction of the requests that follow this graph. */
  readonly share: number;
  /** All nodes by their distance from the one that gets the request, which comes first. */
  readonly nearest: readonly number[];
  /** Graphs of one protocol with the same signature have the same steps. */
  readonly signature: string;
}

/** Returns the graphs of the requests that enter at a node, the most frequent first. */
export type Graphs = (entry: number, kind: Trial["kind"]) => readonly Graph[];

/** Builds steps without duplicates, and without waits that other waits imply. */
export class Steps {
  readonly list: Step[] = [{ action: 0, needed: 0, after: [] }];
  private readonly implied = new Map<string, boolean>();

  add(action: number, needed: number, after: readonly number[]): number {
    const known = this.list.findIndex(
      (one) => one.action === action && one.needed === needed && String(one.after) === String(after),
    );
    return known >= 0 ? known : this.list.push({ action, needed, after }) - 1;
  }

  /** Returns true only if `late` cannot complete before `early`. */
  private implies(late: number, early: number): boolean {
    const a = this.list[late];
    const b = this.list[early];
    const key = `${late} ${early}`;
    const result =
      this.implied.get(key) ??
      (late === early ||
        a.after.filter((step) => !this.implies(step, early)).length < a.needed ||
        (b.action < 0 &&
          (b.after.filter((step) => this.implies(late, step)).length >= b.needed ||
            a.needed - a.after.filter((step) => !b.after.includes(step)).length >= b.needed)));
    this.implied.set(key, result);
    return result;
  }

  private conjuncts(step: number): readonly number[] {
    const { action, needed, after } = this.list[step];
    return action < 0 && needed === after.length ? after : [step];
  }

  quorum(needed: number, members: readonly number[]): number {
    const isAll = needed === members.length;
    let after = isAll ? [...new Set(members.flatMap((step) => this.conjuncts(step)))] : [...members];
    for (const step of isAll ? after : [])
      if (after.some((other) => other !== step && this.implies(other, step)))
        after = after.filter((other) => other !== step);
    if (after.length <= 1) return after[0] ?? 0;
    // "k of S, or x and k − 1 of S" is "k of S and x."
    for (const i of needed === 1 && after.length === 2 ? [0, 1] : []) {
      const some = this.list[after[i]];
      const both = this.conjuncts(after[1 - i]);
      const rest = both.filter(
        (step) =>
          this.list[step].needed !== some.needed - 1 || String(this.list[step].after) !== String(some.after),
      );
      if (rest.length < both.length)
        return this.quorum(some.needed, [...some.after, this.quorum(rest.length, rest)]);
    }
    return this.add(
      -1,
      isAll ? after.length : needed,
      after.sort((a, b) => a - b),
    );
  }
}

const byName = (actions: readonly Recorded[]): Map<string, Recorded[]> =>
  new Map(actions.map(({ name }) => [name, actions.filter((one) => one.name === name)]));

/** Lists the nodes without which there is no reply. They reveal a quorum that the protocol chose in advance. */
function essentialNodes(trial: Trial): string {
  const actions = [...new Replay(trial).actions];
  const named = byName(actions);
  const blocks = (node: number): boolean => {
    const withheld = new Set(actions.filter(({ at }) => at === node));
    const replies = [...new Replay(trial, { named, withheld }).actions].filter(
      ({ kind }) => kind === "reply",
    );
    return replies.length < replyQuorumOf(trial.protocol, trial.system);
  };
  return [...trial.delays.keys()].filter(blocks).join();
}

/** Returns a function that learns an action's trigger by withholding the arrivals at its node. */
function triggersOf(
  trial: Trial,
  actions: readonly Recorded[],
  pastOnly: boolean,
): (action: Recorded) => Trigger {
  const named = byName(actions);
  const replays = new Map<string, ReadonlySet<Recorded>>();
  return (action) => {
    const inputs = actions
      .filter(
        (one) =>
          one.at === action.from &&
          one !== action &&
          one.kind !== "reply" &&
          (!pastOnly || one.id < action.id),
      )
      .map(({ id }) => id);
    return learnTrigger(inputs, (arrived) => {
      const ids = inputs.filter((id) => !arrived.includes(id));
      const started =
        replays.get(String(ids)) ??
        new Replay(trial, { named, withheld: new Set(ids.map((id) => actions[id])) }).actions;
      replays.set(String(ids), started);
      return started.has(action);
    });
  };
}

/** Attempts per action to find a trigger without a cycle. */
const MAX_VISITS = 20;

/** @param pastOnly whether to ignore arrivals that follow an action in the recording, such as later rounds */
function wire(trial: Trial, actions: readonly Recorded[], pastOnly = false): Wiring {
  const needed = replyQuorumOf(trial.protocol, trial.system);
  const all = actions.filter(({ kind }) => kind === "reply");
  const last = all.find(({ at }) => needed === 1 || at === trial.entry);
  if (last === undefined) throw new NoStructure("requests wait for a timer");
  const learn = triggersOf(trial, actions, pastOnly);
  const steps = new Steps();
  const triggers: Trigger[] = [];
  const stepOf: (number | null | undefined)[] = [0];
  let visits = 0;
  const resolve = (trigger: Trigger): number | null => {
    if (typeof trigger !== "number") {
      const members = trigger.of.flatMap((part) => resolve(part) ?? []);
      return members.length < trigger.needed ? null : steps.quorum(trigger.needed, members);
    }
    const known = stepOf[trigger];
    if (known !== undefined) return known;
    if (++visits > MAX_VISITS * actions.length)
      throw new NoStructure("the steps of a request wait for each other");
    // An action cannot help to trigger itself.
    stepOf[trigger] = null;
    const { cause, body, kind } = actions[trigger];
    // The messages of one broadcast share a trigger.
    const first = actions.findIndex((one) => one.cause === cause && one.body === body && one.kind === kind);
    triggers[first] ??= learn(actions[trigger]);
    const after = resolve(triggers[first]);
    stepOf[trigger] = after === null ? undefined : steps.add(trigger, 1, [after]);
    return stepOf[trigger] ?? null;
  };
  try {
    const reply = resolve(last.id);
    if (reply === null) throw new NoStructure("the steps of a request wait for each other");
    const replies = needed === 1 ? [reply] : all.flatMap(({ id }) => resolve(id) ?? []);
    if (replies.length < needed) throw new NoStructure("requests wait for a timer");
    // The other actions only occupy links and disks, so the trigger of their handler is accurate enough.
    for (const { id, cause } of actions) {
      const sibling = stepOf[actions.findIndex((one) => one.cause === cause && stepOf[one.id])];
      stepOf[id] ??= steps.add(id, 1, sibling ? steps.list[sibling].after : [stepOf[cause?.id ?? 0] ?? 0]);
    }
    return { steps: steps.list, reply, replies, needed };
  } catch (error) {
    if (pastOnly) throw error;
    return wire(trial, actions, true);
  }
}

/** Requests to record per node: at first, and if they turn out to differ. */
const FEW_VARIANTS = 6;
const MANY_VARIANTS = 100;
const MAX_GRAPHS = 64;
const MAX_CACHED = 1000;
const wirings = new WeakMap<object, Map<string, Wiring>>();

function learnGraphs(base: Omit<Trial, "variant">): Graph[] {
  const { protocol, system, delays, kind, entry } = base;
  const cache = wirings.get(protocol) ?? new Map<string, Wiring>();
  wirings.set(protocol, cache);
  if (cache.size > MAX_CACHED) cache.clear();
  // Timeouts follow the network, but they never fire here.
  const settings = Object.entries(system.settings).map(([name, value]) =>
    Reflect.get(protocol.parameters[name] ?? {}, "dimension") === "time" ? value !== 0 : value,
  );
  const found = new Map<string, { trial: Trial; replay: Replay; count: number }>();
  // The first requests may differ only because the protocol is still measuring its peers.
  const warm = { ...base, variant: 0, warmUp: 1 + delays.length };
  const isSettling = essentialNodes({ ...warm, warmUp: 1 }) !== essentialNodes(warm);
  let variant = 0;
  for (; variant < (found.size > 1 ? MANY_VARIANTS : FEW_VARIANTS) * Math.max(4, delays.length); variant++) {
    const trial = { ...base, variant };
    const replay = new Replay(trial);
    const key = [...replay.actions]
      .map((one) => `${one.name} ${one.kind === "work" ? one.size : one.cpu.after}`)
      .sort((a, b) => (a < b ? -1 : 1))
      .join();
    const path = found.get(key) ?? { trial, replay, count: 0 };
    path.count++;
    if (base.warmUp === 1 && (variant >= path.count || isSettling)) return learnGraphs(warm);
    if (found.set(key, path).size > MAX_GRAPHS)
      throw new NoStructure("requests differ too much in their paths or service times");
  }
  const roundTripTo = (node: number): number => delays[entry][node] + delays[node][entry];
  const nearest = nearestNodes({ self: entry, nodes: delays.length, roundTripTo });
  return [...found.values()]
    .sort((a, b) => b.count - a.count)
    .map(({ trial, replay, count }) => {
      const actions = [...replay.actions];
      const geography = replay.readsGeography ? [system.network.placement, delays] : delays.length;
      const signature = String([
        kind,
        settings,
        geography,
        essentialNodes(trial),
        actions.map(({ name, cause }) => [name, cause?.id]),
      ]);
      const wiring = cache.get(signature) ?? wire(trial, actions);
      cache.set(signature, wiring);
      return { ...wiring, actions, signature, nearest, share: count / variant };
    });
}

/**
 * Returns a function that learns a system's graphs on demand, and throws NoStructure if it cannot.
 *
 * @param calls the most handler calls per entry node and kind of request
 * @param delayOf replaces the system's mean delays between nodes
 */
export function graphsOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  calls = 2e6,
  delayOf?: (from: number, to: number) => number,
): Graphs {
  const { placement, oneWay } = system.network;
  const means = oneWay.map((row) => row.map(meanOf));
  const delays = placement.map((from, i) => placement.map((to, j) => delayOf?.(i, j) ?? means[from][to]));
  const protocol = protocolNamed(system.protocol);
  const shared = {
    protocol,
    system,
    delays,
    payload: Math.round(meanOf(workload.payload)),
    keys: workload.keys,
  };
  const known: Record<Trial["kind"], Graph[][]> = { read: [], write: [] };
  return (entry, kind) => {
    if (workload.semantics ?? workload.roles)
      throw new NoStructure("requests are not plain reads and writes");
    if (protocol.clientMessages !== undefined) throw new NoStructure("its clients run handlers");
    try {
      known[kind][entry] ??= learnGraphs({ ...shared, entry, kind, warmUp: 1, budget: { calls } });
    } catch (error) {
      if (error instanceof NoStructure) throw error;
      throw new NoStructure(`a handler fails if messages are withheld (${(error as Error).message})`);
    }
    return known[kind][entry];
  };
}
