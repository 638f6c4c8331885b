/**
 * Random walks through the untimed world. Each walk performs a seeded sequence of enabled actions, 200 by
 * default.
 *
 * Action weights vary from walk to walk (Groce et al., "Swarm testing", ISSTA 2012). For example, some walks
 * lose no messages but crash nodes often, and others fire timers constantly. A fixed mix would rarely reach
 * these extremes.
 */
import { RandomStream } from "../../core/random/random.ts";
import type { SemanticsSpec } from "../../core/spec/system.ts";
import { semanticsOf } from "../../semantics/index.ts";
import type { KeySelection, Semantics } from "../../semantics/semantics.ts";
import { drawPart, drawSet } from "../node-sets.ts";
import { type AnyProtocol, forbidsWriteRetry } from "../protocol.ts";
import { formatAction, messageAction, type WalkAction } from "./walk-action.ts";
import type { WalkOperation } from "./walk-operations.ts";
import { type Violation, WalkWorld } from "./walk-world.ts";

/** The weight of each kind of action, relative to delivering a message. Each walk draws its own profile. */
export interface WalkProfile {
  readonly deliver: number;
  readonly lose: number;
  readonly repeat: number;
  readonly fire: number;
  readonly store: number;
  readonly crash: number;
  readonly restart: number;
  readonly request: number;
  readonly ask: number;
  readonly command: number;
  /** Fraction of requests that are reads. */
  readonly reads: number;
  /** If false, persisted records are durable immediately. */
  readonly slowDisk: boolean;
  /** Maximum number of nodes that are down at once. */
  readonly mostDown: number;
  /**
   * Bit mask of the nodes that are partitioned from the rest during the middle third of the walk. 0 for none.
   */
  readonly cutOff: number;
}

// Indexes of the action kinds in the array of weights.
const DELIVER = 0;
const LOSE = 1;
const REPEAT = 2;
const STORE = 3;
const FIRE = 4;
const CRASH = 5;
const RESTART = 6;
const ASK = 7;
const COMMAND = 8;
const REQUEST = 9;
const KINDS = 10;

const DEFAULT_LENGTH = 200;
const KEYS = 2;
const CLIENTS = 2;
/** Number of keys for multi-key calls. */
const TRANSACTION_KEYS = 3;

/**
 * Checks the client operations of a walk. Returns a description of the violation, or null if there is none.
 */
export type HistoryJudge = (operations: readonly WalkOperation[]) => string | null;

export interface WalkOptions {
  /** Number of actions per walk. Defaults to the protocol's `walkLength`, or else 200. */
  readonly actions?: number;
  readonly judge?: HistoryJudge | null;
  /** The kind of calls that clients make. Defaults to reads and writes. */
  readonly semantics?: SemanticsSpec | undefined;
  /** Receives each action just before it is performed. */
  readonly record?: ((action: WalkAction) => void) | null;
}

const pick = (random: RandomStream, ...choices: readonly number[]): number =>
  choices[random.integer(choices.length)];

/** Draws the action weights and other parameters of one walk. */
function drawProfile(random: RandomStream, world: WalkWorld): WalkProfile {
  const cutOff = random.integer(4) === 0 ? drawPart(random, world.nodes) : 0;
  return {
    deliver: 1,
    lose: pick(random, 0, 0, 0.02, 0.2),
    repeat: pick(random, 0, 0, 0.02, 0.2),
    fire: pick(random, 0.03, 0.1, 0.3),
    store: pick(random, 0.3, 1, 1),
    crash: world.protocol.durable === undefined ? 0 : pick(random, 0, 0.01, 0.03, 0.1),
    restart: pick(random, 0.03, 0.2),
    request: pick(random, 0.05, 0.15),
    ask: forbidsWriteRetry(world.protocol, world.settings) ? 0 : pick(random, 0, 0, 0.03),
    command: world.protocol.commands === undefined ? 0 : pick(random, 0, 0.01, 0.04),
    reads: pick(random, 0, 0.5),
    slowDisk: random.integer(2) === 0,
    mostDown: pick(random, 1, (world.nodes - 1) >> 1, world.nodes),
    cutOff,
  };
}

/** Runs random walks of one protocol and cluster size. It reuses one world to minimize allocation. */
export class Walker {
  readonly world: WalkWorld;
  private readonly weights = new Float64Array(KINDS);
  /**
   * Cumulative weights for each combination of enabled action kinds. They are computed on demand, and
   * `summed` marks the combinations that have been computed for the current walk.
   */
  private readonly sums: Float64Array[];
  private readonly summed: Uint8Array;
  private mostDown = 0;
  private readonly choice = new RandomStream(1, 2, 3, 4);
  private readonly actions: number;
  private readonly judge: HistoryJudge | null;
  private readonly record: ((action: WalkAction) => void) | null;
  private readonly commands: readonly string[];
  private readonly semantics: Semantics | null;

  constructor(
    protocol: AnyProtocol,
    system: { readonly nodes: number; readonly settings: WalkWorld["settings"] },
    options: WalkOptions = {},
  ) {
    this.world = new WalkWorld(protocol, system.nodes, system.settings);
    this.sums = Array.from({ length: 8 * (system.nodes + 1) }, () => new Float64Array(KINDS));
    this.summed = new Uint8Array(this.sums.length);
    this.actions = options.actions ?? protocol.walkLength ?? DEFAULT_LENGTH;
    this.judge = options.judge ?? null;
    this.record = options.record ?? null;
    this.commands = Object.keys(protocol.commands ?? {});
    this.semantics = options.semantics === undefined ? null : semanticsOf(options.semantics);
  }

  /**
   * Runs one walk and returns its violation, or null. Afterward, `world.seen` lists the `sometimes`
   * conditions that occurred.
   */
  run(seed: number): Violation | null {
    const { world, choice } = this;
    choice.restart(2 * seed + 1);
    const profile = drawProfile(choice, world);
    this.setWeights(profile);
    world.slowDisk = profile.slowDisk;
    try {
      world.reset(seed);
      this.performActions(profile);
      world.look();
    } catch (error) {
      world.violation ??= {
        kind: "exception",
        name: error instanceof Error ? error.name : "error",
        detail: String(error),
      };
    }
    if (world.violation !== null) world.checkMessages();
    if (world.violation === null && this.judge !== null) {
      const problem = this.judge(world.operations);
      if (problem !== null) world.violation = { kind: "history", name: "history", detail: problem };
    }
    return world.violation;
  }

  private setWeights(profile: WalkProfile): void {
    const { weights } = this;
    weights[DELIVER] = profile.deliver;
    weights[LOSE] = profile.lose;
    weights[REPEAT] = profile.repeat;
    weights[STORE] = profile.store;
    weights[FIRE] = profile.fire;
    weights[CRASH] = profile.crash;
    weights[RESTART] = profile.restart;
    weights[ASK] = profile.ask;
    weights[COMMAND] = profile.command;
    weights[REQUEST] = profile.request;
    this.mostDown = profile.mostDown;
    this.summed.fill(0);
  }

  private performActions(profile: WalkProfile): void {
    const { world, actions } = this;
    for (let step = 0; step < actions; step++) {
      world.step = step + 1;
      const cutOff = 3 * step >= actions && 3 * step < 2 * actions ? profile.cutOff : 0;
      this.act(profile, cutOff);
      if (!world.check()) return;
      if ((step & 63) === 63) world.look();
    }
    world.checkAll();
  }

  /** Performs one random enabled action. */
  private act(profile: WalkProfile, cutOff: number): void {
    const kind = this.kindOfAction();
    switch (kind) {
      case DELIVER:
        this.deliver("deliver", cutOff);
        return;
      case LOSE:
        this.deliver("lose", 0);
        return;
      case REPEAT:
        this.deliver("repeat", cutOff);
        return;
      case STORE:
        this.store();
        return;
      case FIRE:
        this.fire();
        return;
      default:
        this.intervene(kind, profile);
    }
  }

  /**
   * Performs a client request, an operator command, a crash, or a restart. The world's step count is advanced
   * by one while the action runs.
   */
  private intervene(kind: number, profile: WalkProfile): void {
    const { world, choice } = this;
    world.step++;
    switch (kind) {
      case CRASH:
        this.crash(this.nodeUp());
        break;
      case RESTART:
        this.restart(this.nodeDown());
        break;
      case ASK:
        this.retry(choice.integer(world.operations.length));
        break;
      case COMMAND:
        this.command();
        break;
      default:
        this.request(choice.uniform() < profile.reads ? "read" : "write");
    }
    world.step--;
  }

  /** Draws the kind of the next action, by weight, from the kinds that are enabled. */
  private kindOfAction(): number {
    const { world } = this;
    const up = world.up.length;
    let possible = up << 3;
    if (world.flights.count > 0) possible |= 1;
    if (world.timers.count > 0) possible |= 2;
    if (world.operations.length > 0) possible |= 4;
    if (this.summed[possible] === 0) this.computeSums(possible);
    const sums = this.sums[possible];
    const u = this.choice.uniform() * sums[KINDS - 1];
    for (let kind = 0; kind < KINDS; kind++) if (u < sums[kind]) return kind;
    return up > 0 ? REQUEST : RESTART;
  }

  /** Computes the cumulative weights for one combination of enabled action kinds. */
  private computeSums(possible: number): void {
    const { world, weights } = this;
    this.summed[possible] = 1;
    const sums = this.sums[possible];
    const up = possible >> 3;
    const down = world.nodes - up;
    const hasMessages = (possible & 1) !== 0;
    let sum = 0;
    for (let kind = 0; kind < KINDS; kind++) {
      let isEnabled = up > 0;
      if (kind <= REPEAT) isEnabled = hasMessages;
      else if (kind === STORE) isEnabled = world.slowDisk;
      else if (kind === FIRE) isEnabled = (possible & 2) !== 0;
      else if (kind === CRASH) isEnabled = up > 0 && down < this.mostDown;
      else if (kind === RESTART) isEnabled = down > 0;
      else if (kind === ASK) isEnabled = up > 0 && (possible & 4) !== 0;
      if (isEnabled) sum += weights[kind];
      sums[kind] = sum;
    }
  }

  private deliver(verb: "deliver" | "lose" | "repeat", cutOff: number): void {
    const { world } = this;
    const flight = this.choice.integer(world.flights.count);
    const crosses = ((cutOff >> world.flights.from[flight]) ^ (cutOff >> world.flights.to[flight])) & 1;
    if (crosses === 1) return; // The message stays in flight until the partition heals.
    this.record?.(messageAction(world, verb, flight));
    if (verb === "lose") world.flights.drop(flight);
    else world.deliver(flight, verb === "repeat");
  }

  private store(): void {
    const { world } = this;
    const first = this.choice.integer(world.nodes);
    for (let i = 0; i < world.nodes; i++) {
      const node = (first + i) % world.nodes;
      if (world.writes[node].length === 0) continue;
      this.record?.({ verb: "store", node });
      world.store(node);
      return;
    }
  }

  private fire(): void {
    const { world } = this;
    const { names } = world.timers;
    const at = world.timers.draw(this.choice);
    const timers = names.length;
    const node = Math.floor(at / timers);
    this.record?.({ verb: "fire", node, timer: names[at % timers] });
    world.fire(node, at % timers);
  }

  private crash(node: number): void {
    this.record?.({ verb: "crash", node });
    this.world.crash(node);
  }

  private restart(node: number): void {
    this.record?.({ verb: "restart", node });
    this.world.restart(node);
  }

  private retry(id: number): void {
    const { world } = this;
    if (world.operations[id].outcome !== "unknown") return;
    const node = this.nodeUp();
    this.record?.({ verb: "ask", node, id });
    world.ask(node, id);
  }

  private command(): void {
    const { world, choice } = this;
    const name = this.commands[choice.integer(this.commands.length)];
    const node = this.nodeUp();
    const argument = drawSet(choice, world.nodes);
    this.record?.({ verb: "command", node, name, argument });
    world.command(node, name, argument);
  }

  private request(verb: "read" | "write"): void {
    const { world, choice } = this;
    const node = this.nodeUp();
    const key = choice.integer(KEYS);
    const client = choice.integer(CLIENTS);
    if (this.semantics !== null) {
      this.call(this.semantics, verb === "read", node, key, client);
      return;
    }
    this.record?.({ verb, node, key, client });
    world.request(node, verb, key, client);
  }

  private call(semantics: Semantics, reads: boolean, node: number, key: number, client: number): void {
    const { world } = this;
    const asker = { id: world.operations.length, client, time: world.step };
    const call = semantics.draw(
      reads,
      this.choice,
      semantics.together ? { ...asker, keys: this.transactionKeys(reads) } : asker,
    );
    const verb = call.reads ? "read" : "write";
    const at = semantics.together ? 0 : key;
    this.record?.({ verb, node, key: at, client, call });
    world.request(node, verb, at, client, call);
  }

  /**
   * Chooses a transaction's keys from a small set, so that transactions conflict. `reads` makes it read-only.
   */
  private transactionKeys(reads: boolean): KeySelection {
    const { choice } = this;
    const key = () => choice.integer(TRANSACTION_KEYS);
    return { size: 1 + choice.integer(TRANSACTION_KEYS), reads: reads ? 1 : 0.5, key };
  }

  private nodeUp(): number {
    return this.randomNode(true);
  }

  private nodeDown(): number {
    return this.randomNode(false);
  }

  private randomNode(isUp: boolean): number {
    const { world } = this;
    let node = this.choice.integer(world.nodes);
    while (world.isUp[node] !== isUp) node = (node + 1) % world.nodes;
    return node;
  }
}

/** A recorded walk: its seed, its actions, and its violation, if any. */
export interface RecordedWalk {
  readonly seed: number;
  readonly actions: readonly WalkAction[];
  readonly slowDisk: boolean;
  readonly violation: Violation | null;
  /** Hash of the actions and the violation's name. A faithful reproduction has the same hash. */
  readonly hash: string;
}

/** Reruns the walk for a seed and records every action. */
export function recordWalk(
  protocol: AnyProtocol,
  system: { readonly nodes: number; readonly settings: WalkWorld["settings"] },
  seed: number,
  options: Omit<WalkOptions, "record"> = {},
): RecordedWalk {
  const actions: WalkAction[] = [];
  const walker = new Walker(protocol, system, { ...options, record: (action) => actions.push(action) });
  const violation = walker.run(seed);
  return { seed, actions, slowDisk: walker.world.slowDisk, violation, hash: traceHash(actions, violation) };
}

/** Returns the FNV-1a hash of the formatted actions and the violation's name. */
export function traceHash(actions: readonly WalkAction[], violation: Violation | null): string {
  let hash = 0x811c9dc5;
  const text = [...actions.map(formatAction), violation === null ? "" : violation.name].join("\n");
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, "0");
}
