/** Explains why a process still waits at the end of a run: a leak, a deadlock, or a long job. */
import { sum } from "../../core/math/sum.ts";
import { Grant } from "./grant.ts";
import { ProcessMistake } from "./model.ts";
import { Race } from "./race.ts";
import type { Scheduler } from "./scheduler.ts";
import { Task } from "./task.ts";
import { Signal, type Wait } from "./waits.ts";
import type { World } from "./world.ts";

const names = new WeakMap<Task, string>();

/** Names a process after its function. Without a trace, that ends the process. */
function nameOf(scheduler: Scheduler, task: Task): string {
  const fromStack = (): string | undefined => {
    const { stack = "" } = task.wait === null ? {} : scheduler.located(task, new ProcessMistake(""));
    // The message and the wait's frame come first.
    const [, found] = /^(?:.*\n){2}\s*at (?:\S*\.)?([A-Za-z_$][\w$]*) /.exec(stack) ?? [];
    return ["waitingFor", "during", "eval"].includes(found) ? undefined : found;
  };
  if (!names.has(task)) {
    const name = scheduler.tracer?.locate ? scheduler.tracer.siteOf(task).name : fromStack();
    names.set(task, name ? `the process ${name}` : "a process");
  }
  return names.get(task) as string;
}

function takenAt({ tracer }: Scheduler, grant: Grant): string {
  const line = tracer?.siteOf(grant).line;
  return line ? ` at ${line}` : "";
}

const isLeaked = ({ owner, seconds }: Grant): boolean => owner.isDone && seconds === null;

function leakText(scheduler: Scheduler, leaked: readonly Grant[]): string {
  const [first] = leaked;
  const slots = sum(leaked.map(({ amount }) => amount));
  const held =
    slots === 1
      ? `1 slot of ${first.place} is held by a process that has`
      : `${slots} slots of ${first.place} are held by processes that have`;
  return `${held} ended; ${nameOf(scheduler, first.owner)} took one${takenAt(scheduler, first)}, and never released it`;
}

/** Describes the slots that were lost in the first half of a run, although nothing is stuck yet. */
export function leakIn({ lenders, scheduler }: World): string | undefined {
  for (const { holders, hasHandovers } of lenders) {
    const leaked = hasHandovers ? [] : holders.filter(isLeaked);
    if (leaked.some(({ owner }) => 2 * owner.since < scheduler.now)) return leakText(scheduler, leaked);
  }
  return undefined;
}

/** Lists the waits whose end would bring that of this one nearer. Returns null if time or any other process may end it. */
function causesOf(wait: Wait<unknown> | null): readonly (Wait<unknown> | null)[] | null {
  if (wait instanceof Race) return wait.open;
  if (wait instanceof Task) return wait.isDone ? [] : [wait.wait];
  if (!(wait instanceof Grant) || wait.state !== "queued") return null;
  return wait.resource.holders.map((holder) => (holder.seconds === null ? holder.owner : holder));
}

/** Lists the wait, and all that it depends on. */
function chainOf(wait: Wait<unknown> | null): (Wait<unknown> | null)[] {
  const chain = new Set([wait]);
  for (const one of chain) for (const cause of causesOf(one) ?? []) chain.add(cause);
  return [...chain];
}

/** Describes a wait for a slot by what the holders do. Returns undefined if slots are still being granted to others. */
function blockedText(scheduler: Scheduler, task: Task, isOver: boolean): string | undefined {
  const chain = chainOf(task.wait);
  const queued = chain.filter((one) => one instanceof Grant && one.state === "queued") as Grant[];
  const [first] = queued;
  if (first === undefined) return undefined;
  const { what, resource, amount } = first;
  const [holder] = resource.holders;
  const isDead = isOver || chain.every((one) => causesOf(one) !== null);
  const leaked = queued.map((one) => one.resource.holders.filter(isLeaked)).find(({ length }) => length > 0);
  if (amount > resource.slots)
    return `${nameOf(scheduler, task)} ${isOver ? "waits forever" : "still waits"} for ${what}, which has ${resource.slots}`;
  if (
    holder === undefined ||
    !(isDead || 2 * holder.grantedAt < scheduler.now || first.isStalledSince(first.since))
  )
    return undefined;
  if (leaked && (isOver || !leaked[0].resource.hasHandovers || 2 * resource.lastGrant < scheduler.now))
    return leakText(scheduler, leaked);
  const awaited = holder.owner.wait?.what;
  const isTwin = holder.owner !== task && nameOf(scheduler, holder.owner) === nameOf(scheduler, task);
  const took = `${nameOf(scheduler, holder.owner).replace(/^\w+/, (article) => (isTwin ? "another" : article))} took it${takenAt(scheduler, holder)}`;
  return isDead && awaited
    ? `there is a deadlock: ${nameOf(scheduler, task)} waits forever for ${what}; ${took}, and waits for ${awaited}`
    : `${nameOf(scheduler, task)} still waits for ${what} at the end, and no sample shows that wait; ${took}, and is still at work`;
}

/**
 * Describes a process that waits forever, or that has waited in line for half of the run. That ends the process.
 *
 * @param isOver whether no event is left
 * @param isCut whether the run ended with arrivals in progress. They count only if their queue stands still.
 */
export function stuckIn({ scheduler }: World, isOver: boolean, isCut: boolean): string | undefined {
  const { now, isStopped } = scheduler;
  const isBlocked = (wait: Wait<unknown>): boolean => wait instanceof Grant && wait.isStalledSince(now / 2);
  const isStuck = ({ wait, since, onEnd }: Task): boolean => {
    if (wait === null || (onEnd === null && wait.isIdle)) return false;
    if (isOver || 2 * since >= now) return isOver;
    if (onEnd !== null) return isBlocked(wait) || (isCut && wait.isStalledSince(since));
    return !(wait instanceof Signal || wait instanceof Race) && wait.isStalledSince(now);
  };
  const tasks = isStopped ? [] : scheduler.tasks.filter(isStuck);
  const task = tasks.find(({ wait }) => !(wait instanceof Task)) ?? tasks[0];
  if (task === undefined) return undefined;
  const what = task.wait?.what;
  const how =
    isOver || task.onEnd !== null
      ? `forever for ${what}`
      : `for ${what} through the second half of the run, and no sample shows that wait`;
  return blockedText(scheduler, task, isOver) ?? `${nameOf(scheduler, task)} waits ${how}`;
}
