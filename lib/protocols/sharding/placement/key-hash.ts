/**
 * Hashes keys and nodes with xxHash32 (Collet 2012, specification 0.2.0 in Cyan4973/xxHash/doc), using
 * js-xxhash.
 *
 * This is a published function with test vectors, so placements are independent of Protolab's random number
 * generator and can be reproduced elsewhere. An integer is hashed as 8 little-endian bytes, and a string as
 * UTF-8.
 */
import { xxHash32 } from "js-xxhash";
import { DomainError, show } from "../../../core/errors.ts";

/** A key to place: an integer from 0 to 2^53 − 1, or a string. */
export type Key = number | string;

// A local alias. In a hot loop, reading an imported binding costs as much as hashing a short key.
const hash = xxHash32;
const TWO_32 = 4294967296;
/** A salt for hashing node IDs. Without it, node 5 would hash to the same position as key 5. */
const NODE_SALT = 0x9e3779b9;
const bytes = new Uint8Array(8);

function writeWord(at: number, word: number): void {
  bytes[at] = word;
  bytes[at + 1] = word >>> 8;
  bytes[at + 2] = word >>> 16;
  bytes[at + 3] = word >>> 24;
}

/**
 * Hashes a key with xxHash32, returning an integer from 0 to 2^32 − 1.
 *
 * @param seed an integer from 0 to 2^32 − 1; each seed gives a different hash function
 * @throws DomainError if the key is neither a string nor an integer >= 0
 * @example
 * hashKey("", 0); // => 0x02cc5d05
 */
export function hashKey(key: Key, seed = 0): number {
  if (typeof key === "string") return hash(key, seed);
  if (!(key >= 0 && key <= Number.MAX_SAFE_INTEGER) || Math.floor(key) !== key)
    throw new DomainError(`placement: key must be a string or an integer >= 0, got ${show(key)}`);
  writeWord(0, key | 0);
  writeWord(4, key < TWO_32 ? 0 : Math.floor(key / TWO_32));
  return hash(bytes, seed);
}

/** Hashes one of a node's points to an integer from 0 to 2^32 − 1. */
export function hashNode(node: number, index: number, seed: number): number {
  writeWord(0, node);
  writeWord(4, index);
  return hash(bytes, (seed ^ NODE_SALT) >>> 0);
}
