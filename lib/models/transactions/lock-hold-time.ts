/**
 * Lock hold times of an interactive transaction, from its round trips and its commit write.
 *
 * Strict two-phase locking releases all locks at commit (Bernstein, Hadzilacos, and Goodman 1987, §3.1). At
 * the lock server, the i-th of k requests arrives i − 1 round trips after the first, and the commit request
 * arrives k round trips after it.
 */
import { defineModel } from "../../formula/model.ts";
import { ACCESSES } from "./contention-symbols.ts";

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Computes the `holdTime` and `executionTime` inputs of the contention models, for a client that accesses
 * keys one at a time over a network.
 *
 * @example
 * models.lockHoldTime({ transactionSize: 3, roundTrip: ms(10), commitTime: ms(4) }).holdTime; // => 0.024
 */
export const lockHoldTime = defineModel({
  id: "lockHoldTime",
  title: "Lock hold time of an interactive transaction",
  cites: ["Bernstein, Hadzilacos, Goodman 1987, §3.1"],
  assumes: [
    "the client requests one key at a time and then commits, and there are no lock waits or queueing",
  ],
  inputs: {
    transactionSize: ACCESSES.transactionSize,
    roundTrip: { ...time("D", "round-trip time of one access, including processing"), min: 0 },
    commitTime: {
      ...time(
        "c",
        "time from the commit request reaching the server until the locks are released, such as a log write",
      ),
      min: 0,
      default: 0,
    },
  },
  outputs: {
    holdTime: time("H", "mean time that a lock is held"),
    executionTime: time("S", "time from acquiring the first lock until all locks are released"),
    commitLatency: time("L", "time from the client's first request until it receives the commit reply"),
  },
  equations: [
    "holdTime = (transactionSize + 1) / 2 * roundTrip + commitTime",
    "executionTime = transactionSize * roundTrip + commitTime",
    "commitLatency = executionTime + roundTrip",
  ],
});
