/** The objects of processes as users see them, without the members that only the scheduler needs. */
import type * as channel from "./channel.ts";
import type * as queues from "./resources.ts";
import type * as stock from "./stock.ts";
import type * as scheduler from "./task.ts";
import type * as waits from "./waits.ts";

/** An event that happens once. Any number of processes can wait for it with `yield*`, also after it has happened. */
export type Signal<Value = void> = waits.Awaitable<Value> &
  Pick<waits.Signal<Value>, "fire" | "isFired" | "value">;

/** A process that has been started. `yield*` waits for its end, and gives its return value. */
export type Task<Value = unknown> = waits.Awaitable<Value> &
  Pick<scheduler.Task<Value>, "cancel" | "interrupt" | "isDone" | "value">;

/** A number of slots with one queue, such as a pool of servers or a lock. */
export type Resource<Job = unknown> = Pick<
  queues.Resource<Job>,
  "name" | "use" | "acquire" | "release" | "busy" | "waiting" | "queue" | "slots"
>;

/** An amount that processes take and put back, such as the tokens of a bucket. */
export type Stock = Pick<stock.Stock, "name" | "take" | "tryTake" | "put" | "add" | "level" | "waiting">;

/** A queue of items that processes pass to each other, in order. */
export type Channel<Item> = Pick<
  channel.Channel<Item>,
  "name" | "put" | "offer" | "take" | "drain" | "items" | "waiting"
>;
