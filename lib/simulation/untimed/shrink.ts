/**
 * Shrinks a failing sequence of actions to a short one that fails in the same way.
 *
 * The algorithm is ddmin (Zeller & Hildebrandt, "Simplifying and isolating failure-inducing input", IEEE TSE
 * 28(2), 2002). It removes progressively smaller chunks as long as the failure persists. Actions that are no
 * longer enabled are skipped.
 *
 * Plain ddmin leaves long scripts, so there are two extensions. Each candidate is replayed twice, matching
 * targets by cause and by name (see `shrink-causes.ts`). The shrinker also tries removing all disk actions at
 * once, and every pair of actions.
 */
import type { AnyProtocol } from "../protocol.ts";
import { Causes, type MatchBy, type Step, UNSEEN } from "./shrink-causes.ts";
import type { HistoryJudge, RecordedWalk } from "./walk.ts";
import { perform, type WalkAction } from "./walk-action.ts";
import { type Violation, WalkWorld } from "./walk-world.ts";

/** The result of replaying a sequence of actions. */
export interface Replay {
  /** The actions that were enabled and performed, up to the violation. */
  readonly done: readonly WalkAction[];
  readonly violation: Violation | null;
}

interface ReplayOptions {
  readonly seed: number;
  readonly slowDisk: boolean;
  readonly judge?: HistoryJudge | null;
}

/** Performs actions in order until a violation occurs, skipping any that are not enabled. */
export function replay(world: WalkWorld, actions: readonly WalkAction[], options: ReplayOptions): Replay {
  const done: WalkAction[] = [];
  const violation = runAndCheck(world, options, () => {
    for (const action of actions) {
      if (perform(world, action)) done.push(action);
      if (!world.checkAll()) break;
    }
  });
  return { done, violation };
}

/** Resets the world, runs `act`, and checks the history. Returns the violation, or null. */
function runAndCheck(world: WalkWorld, options: ReplayOptions, act: () => void): Violation | null {
  world.slowDisk = options.slowDisk;
  try {
    world.reset(options.seed);
    act();
  } catch (error) {
    const name = error instanceof Error ? error.name : "error";
    world.violation ??= { kind: "exception", name, detail: String(error) };
    world.checkMessages();
  }
  if (world.violation === null && options.judge) {
    const problem = options.judge(world.operations);
    if (problem !== null) world.violation = { kind: "history", name: "history", detail: problem };
  }
  return world.violation;
}

/** Returns whether the actions complete disk writes explicitly. If not, writes are durable immediately. */
export const hasSlowDisk = (actions: readonly WalkAction[]): boolean =>
  actions.some(({ verb }) => verb === "store");

const actionsOf = (steps: readonly Step[]): readonly WalkAction[] => steps.map(({ action }) => action);

/** Maximum number of replays while shrinking. Each takes well under a millisecond. */
const MAX_REPLAYS = 20_000;

/**
 * Returns the shortest action sequence found that causes a violation of the same kind and name as the
 * original walk. Unless the replay limit was reached, no single action or pair of actions can be removed from
 * the result. If an action throws, the sequence ends with that action.
 */
export function shrink(
  protocol: AnyProtocol,
  system: { readonly nodes: number; readonly settings: WalkWorld["settings"] },
  walk: RecordedWalk,
  judge: HistoryJudge | null = null,
): Replay {
  const shrinker = new Shrinker(new WalkWorld(protocol, system.nodes, system.settings), walk, judge);
  shrinker.removeDiskActions();
  do shrinker.removeChunks();
  while (shrinker.removeDiskActions() || shrinker.removePair());
  return { done: actionsOf(shrinker.steps), violation: shrinker.violation };
}

class Shrinker {
  /** The shortest failing sequence found so far. */
  steps: readonly Step[];
  violation: Violation | null;
  private readonly world: WalkWorld;
  private readonly causes: Causes;
  private readonly walk: RecordedWalk;
  private readonly judge: HistoryJudge | null;
  private replays = 0;

  constructor(world: WalkWorld, walk: RecordedWalk, judge: HistoryJudge | null) {
    this.world = world;
    this.causes = new Causes(world);
    this.walk = walk;
    this.judge = judge;
    this.violation = walk.violation;
    this.steps = walk.actions.map((action, id) => ({ action, id, cause: UNSEEN }));
    this.steps = this.fails(this.steps, "name") ?? this.steps;
  }

  /** Replays the steps. Returns those that were performed if the same failure occurs, or null otherwise. */
  private fails(steps: readonly Step[], by: MatchBy): readonly Step[] | null {
    const { world, causes, judge } = this;
    const done: Step[] = [];
    this.replays++;
    const slowDisk = hasSlowDisk(actionsOf(steps));
    const violation = runAndCheck(world, { seed: this.walk.seed, slowDisk, judge }, () => {
      causes.begin();
      for (const step of steps) {
        const now = causes.find(step, by);
        if (now === null) continue;
        done.push(now); // Record the action first, because performing the action may throw.
        if (!perform(world, now.action)) {
          done.pop();
          world.step--; // The final script omits this action, so it must not advance the clock.
          continue;
        }
        causes.note(now.id);
        if (!world.checkAll()) break;
      }
    });
    const wanted = this.walk.violation;
    if (violation?.kind !== wanted?.kind || violation?.name !== wanted?.name) return null;
    // Reject the candidate if the actions that were performed disagree with this replay about whether disk
    // writes complete immediately (see `hasSlowDisk`). A script of those actions would not replay in the same
    // way.
    if (slowDisk !== hasSlowDisk(actionsOf(done))) return null;
    this.violation = violation;
    return done;
  }

  /**
   * Adopts the candidate sequence if it still fails in the same way. Returns whether the candidate was
   * adopted.
   */
  private tryCandidate(left: readonly Step[]): boolean {
    for (const by of ["cause", "name"] as const) {
      const done = this.fails(left, by);
      if (done === null) continue;
      this.steps = done;
      return true;
    }
    return false;
  }

  /** Removes progressively smaller chunks, down to single actions. */
  removeChunks(): void {
    let parts = 2;
    while (this.steps.length > 1 && this.replays < MAX_REPLAYS) {
      const { steps } = this;
      const length = Math.ceil(steps.length / parts);
      let shorter = false;
      for (let start = 0; start < steps.length && !shorter; start += length)
        shorter = this.tryCandidate([...steps.slice(0, start), ...steps.slice(start + length)]);
      if (shorter) parts = Math.max(2, parts - 1);
      else if (length === 1) return;
      else parts = Math.min(steps.length, 2 * parts);
    }
  }

  /** Tries removing all `store` actions, which makes writes durable immediately. */
  removeDiskActions(): boolean {
    const left = this.steps.filter(({ action }) => action.verb !== "store");
    return left.length < this.steps.length && this.tryCandidate(left);
  }

  /** Tries removing pairs of actions that cannot be removed separately, such as a crash and its restart. */
  removePair(): boolean {
    const { steps } = this;
    for (let a = 0; a < steps.length; a++)
      for (let b = a + 1; b < steps.length && this.replays < MAX_REPLAYS; b++)
        if (this.tryCandidate(steps.filter((_, i) => i !== a && i !== b))) return true;
    return false;
  }
}
