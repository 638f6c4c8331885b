/**
 * How long a holder can safely use a lease under clock drift, and how long the lock is unavailable after the
 * holder crashes.
 *
 * Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache
 * Consistency", SOSP 1989, §2 (clocks) and §3.1 (delays caused by failures); Burrows, "The Chubby lock
 * service", OSDI 2006, §2.4 (lock-delay).
 */
import { defineModel } from "../../formula/model.ts";

const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const;

/**
 * Computes the safe validity period of a lease under clock drift, and the outage after its holder crashes.
 *
 * @example
 * models.leaseTimes({ lease: 12, drift: 0.01 }).trusted.toFixed(2); // => "11.76"
 * models.leaseTimes({ lease: 12, renewEvery: 4 }).outage; // => 10
 * models.leaseTimes({ lease: 10, drift: 0.01, acquireTime: ms(100) }).redlockValidity.toFixed(3); // => "9.798"
 */
export const leaseTimes = defineModel({
  id: "leaseTimes",
  title: "Lease validity and outage after a crash (Chubby, Redlock)",
  cites: [
    "Gray, Cheriton 1989, §2 and §3.1",
    "Burrows 2006, §2.4",
    "Sanfilippo, Distributed Locks with Redis",
  ],
  assumes: [
    "the holder starts its lease timer when it sends the request, and the lock server starts its own timer when it grants the lease",
    "a crash is equally likely at any time between two renewals, and renewals take negligible time",
  ],
  inputs: {
    lease: { tex: "L", dimension: "time", above: 0, meaning: "lease duration" },
    renewEvery: time("r", "renewal interval"),
    lockDelay: time(
      "d",
      "time that the lock stays unavailable after the lease expires (Chubby's lock-delay)",
    ),
    acquireTime: time("t_a", "time from contacting the first server until a majority has granted the lock"),
    precision: { ...time("\\delta", "allowance for Redis expiring a key early"), default: 0.002 },
    drift: {
      tex: "\\rho",
      dimension: "one",
      min: 0,
      below: 1,
      default: 0,
      meaning: "maximum relative clock drift, in either direction",
    },
  },
  outputs: {
    trusted: {
      tex: "V",
      dimension: "time",
      meaning: "time that the holder can safely use the lease, on its own clock",
    },
    redlockValidity: {
      tex: "V_R",
      dimension: "time",
      meaning: "remaining validity under Redlock's rule, which subtracts the drift only once",
    },
    outage: {
      tex: "O",
      dimension: "time",
      meaning: "mean time that the lock is unavailable after the holder crashes",
    },
    longestOutage: {
      tex: "O_{\\max}",
      dimension: "time",
      meaning:
        "maximum time that the lock is unavailable, reached if the holder crashes just after renewing its lease",
    },
  },
  equations: [
    "trusted = lease * (1 - drift) / (1 + drift)",
    "redlockValidity = max(0 * lease, lease - acquireTime - lease * drift - precision)",
    "outage = lease - renewEvery / 2 + lockDelay",
    "longestOutage = lease + lockDelay",
  ],
  requires: ["renewEvery <= lease"],
});
