/** The registry of key placement algorithms. To add one, write it in `placement/` and list it here. */
import { boundedLoads } from "./placement/bounded-loads.ts";
import { jump } from "./placement/jump.ts";
import { maglev } from "./placement/maglev.ts";
import { modulo } from "./placement/modulo.ts";
import { ranges } from "./placement/ranges.ts";
import { rendezvous } from "./placement/rendezvous.ts";
import { ring } from "./placement/ring.ts";

/**
 * Key placement (sharding) algorithms: modulo, consistent hashing, rendezvous, jump, Maglev, bounded loads,
 * and ranges.
 *
 * @example
 * placements.jump({ nodes: [0, 1, 2] }).name; // => "jump"
 */
export const placements = { modulo, ring, rendezvous, jump, maglev, boundedLoads, ranges } as const;
