/**
 * A bounded model checker that visits every reachable state of a small configuration.
 *
 * Random walks can miss a bug, but this search cannot, within its bounds. Breadth-first order finds a
 * shortest counterexample. Depth-first order visits the same states, which cross-checks the search. States
 * are compared by a 64-bit hash of their canonical text. A state is restored by replaying its actions from
 * the start, so protocols need no cloning support. The approach follows Stateright (Nadal,
 * github.com/stateright/stateright).
 */
import { DomainError, LimitError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import type { AnyProtocol } from "../protocol.ts";
import { messageAction, perform, type WalkAction } from "./walk-action.ts";
import { type Violation, WalkWorld } from "./walk-world.ts";

/** Limits on the search. Within them, messages can arrive in any order or never. */
export interface Bounds {
  /** Actions to perform before the search starts. */
  readonly start?: readonly WalkAction[];
  /** Maximum number of times that each named timer fires, across all nodes. Other timers never fire. */
  readonly fires?: Readonly<Record<string, number>>;
  /** Maximum number of duplicated messages. Defaults to 0. */
  readonly repeats?: number;
  /** Maximum number of crashes. Defaults to 0. */
  readonly crashes?: number;
  /** Maximum number of actions in a path. Unlimited by default. */
  readonly depth?: number;
  /** Maximum number of states before the search gives up. Defaults to one million. */
  readonly mostStates?: number;
  readonly order?: "breadth" | "depth";
}

export interface Explored {
  readonly states: number;
  readonly transitions: number;
  /** Length of the longest path explored. */
  readonly deepest: number;
  /** The first violation and a path to it, or null. In breadth-first order, the path is a shortest one. */
  readonly violation: { readonly violation: Violation; readonly actions: readonly WalkAction[] } | null;
}

/** A state, represented by the path that leads to it. */
interface SearchNode {
  readonly depth: number;
  readonly before: SearchNode | null;
  readonly action: WalkAction | null;
}

/**
 * Explores every state within the bounds, stopping at the first violation.
 *
 * @throws LimitError if there are more than `mostStates` states
 */
export function explore(
  protocol: AnyProtocol,
  system: { readonly nodes: number; readonly settings: WalkWorld["settings"] },
  bounds: Bounds,
): Explored {
  const { depth: deepestAllowed = Number.POSITIVE_INFINITY, order = "breadth", mostStates = 1e6 } = bounds;
  checkNumber("explore", "mostStates", mostStates, { dimension: "one", integer: true, min: 1 });
  const world = new BoundedWorld(protocol, system, bounds);
  const first: SearchNode = { depth: 0, before: null, action: null };
  world.replay([]);
  if (world.violation !== null)
    return { states: 1, transitions: 0, deepest: 0, violation: { violation: world.violation, actions: [] } };
  const seen = new Map<string, number>([[world.key(), 0]]);
  const open: SearchNode[] = [first];
  let next = 0;
  let transitions = 0;
  let deepest = 0;
  while (order === "breadth" ? next < open.length : open.length > 0) {
    const reached = order === "breadth" ? open[next++] : (open.pop() as SearchNode);
    const path = pathTo(reached);
    if (reached.depth >= deepestAllowed) continue;
    world.replay(path);
    // In the meantime, depth-first search may have found a shorter path to this state. If so, skip the longer
    // path.
    if ((seen.get(world.key()) as number) < reached.depth) continue;
    for (const action of world.enabledActions()) {
      world.replay(path);
      const violation = world.attempt(action);
      transitions++;
      const depth = reached.depth + 1;
      if (violation !== null)
        return {
          states: seen.size,
          transitions,
          deepest,
          violation: { violation, actions: [...path, action] },
        };
      const key = world.key();
      const known = seen.get(key);
      if (known !== undefined && known <= depth) continue;
      seen.set(key, depth);
      if (depth > deepest) deepest = depth;
      open.push({ depth, before: reached, action });
      if (seen.size > mostStates)
        throw new LimitError(
          `explore ${protocol.name}: search exceeded the limit of ${mostStates} states; tighten the bounds or raise mostStates`,
        );
    }
  }
  return { states: seen.size, transitions, deepest, violation: null };
}

function pathTo(reached: SearchNode): WalkAction[] {
  const path: WalkAction[] = [];
  for (let at: SearchNode | null = reached; at?.action != null; at = at.before) path.push(at.action);
  return path.reverse();
}

/** An untimed world that tracks how much of each bound is used and can hash its state. */
class BoundedWorld extends WalkWorld {
  private readonly bounds: Bounds;
  private claimed: string[] = [];
  private spent: Record<string, number> = {};

  constructor(
    protocol: AnyProtocol,
    system: { readonly nodes: number; readonly settings: WalkWorld["settings"] },
    bounds: Bounds,
  ) {
    super(protocol, system.nodes, system.settings);
    this.slowDisk = false;
    this.bounds = bounds;
  }

  override claim(what: string, slot: number, value: number): void {
    const text = `${what} ${slot} ${value}`;
    if (!this.claimed.includes(text)) this.claimed.push(text);
    super.claim(what, slot, value);
  }

  /** Resets the world and replays a path. */
  replay(path: readonly WalkAction[]): void {
    this.claimed = [];
    this.spent = {};
    this.reset(0);
    for (const action of this.bounds.start ?? []) this.performOrThrow(action);
    for (const action of path) this.performOrThrow(action);
    this.checkAll();
  }

  /** Performs one action. Returns the violation that it causes, or null. */
  attempt(action: WalkAction): Violation | null {
    try {
      this.performOrThrow(action);
      this.checkAll();
    } catch (error) {
      const name = error instanceof Error ? error.name : "error";
      this.violation ??= { kind: "exception", name, detail: String(error) };
    }
    return this.violation;
  }

  private performOrThrow(action: WalkAction): void {
    if (!perform(this, action)) throw new DomainError("explore: action is not enabled in the current state");
    const what = action.verb === "fire" ? action.timer : action.verb;
    this.spent[what] = (this.spent[what] ?? 0) + 1;
  }

  /** Lists the enabled actions. Identical messages on the same link count as one. */
  enabledActions(): WalkAction[] {
    const { fires = {}, repeats = 0, crashes = 0 } = this.bounds;
    const actions: WalkAction[] = [];
    const known = new Set<string>();
    for (let flight = 0; flight < this.flights.count; flight++) {
      const text = this.flightText(flight);
      if (known.has(text) || !this.isUp[this.flights.to[flight]]) continue;
      known.add(text);
      actions.push(messageAction(this, "deliver", flight));
      if ((this.spent.repeat ?? 0) < repeats) actions.push(messageAction(this, "repeat", flight));
    }
    for (let node = 0; node < this.nodes; node++) {
      this.timers.names.forEach((timer, i) => {
        const armed = this.timers.running[node * this.timers.names.length + i] === 1;
        if (armed && (this.spent[timer] ?? 0) < (fires[timer] ?? 0))
          actions.push({ verb: "fire", node, timer });
      });
      if (!this.isUp[node]) actions.push({ verb: "restart", node });
      else if ((this.spent.crash ?? 0) < crashes) actions.push({ verb: "crash", node });
    }
    return actions;
  }

  /**
   * Hashes all state that affects future behavior: the nodes, disks, messages in flight, timers, and claims.
   * It also includes how much of each search bound, such as the number of crashes, has been used.
   */
  key(): string {
    const flights: string[] = [];
    for (let flight = 0; flight < this.flights.count; flight++) flights.push(this.flightText(flight));
    const bounded = { ...this.bounds.fires, repeat: 1, crash: 1 };
    const used = Object.keys(bounded).map((what) => this.spent[what] ?? 0);
    const text = JSON.stringify([
      this.states.map((state, node) => (this.isUp[node] ? state : null)),
      this.disks(),
      flights.sort((a, b) => (a < b ? -1 : 1)),
      this.timers.names,
      [...this.timers.running],
      [...this.claimed].sort((a, b) => (a < b ? -1 : 1)),
      used,
    ]);
    return hash64(text);
  }

  private flightText(flight: number): string {
    return `${this.flights.from[flight]}>${this.flights.to[flight]} ${JSON.stringify(this.flights.message[flight])}`;
  }
}

/** Returns a 64-bit hash as a string, made of two independent 32-bit FNV-style hashes. */
function hash64(text: string): string {
  let a = 0x811c9dc5;
  let b = 0x1b873593;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    a = Math.imul(a ^ code, 0x01000193);
    b = Math.imul(b ^ code, 0x85ebca6b) ^ (b >>> 13);
  }
  return `${(a >>> 0).toString(36)}.${(b >>> 0).toString(36)}`;
}
