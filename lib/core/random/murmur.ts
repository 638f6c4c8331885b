/**
 * MurmurHash3_x86_128 (Appleby 2011, public domain), restricted to whole 16-byte blocks and seed 0.
 *
 * It is not cryptographic. Its only use is to map seeds and stream names to generator states.
 */

/** Per-lane constants: multipliers, rotations of the input word and of the lane, and addends. */
const FACTORS = [0x239b961b, 0xab0e9789, 0x38b34ae5, 0xa1e38b93] as const;
const WORD_ROTATIONS = [15, 16, 17, 18] as const;
const LANE_ROTATIONS = [19, 17, 15, 13] as const;
const ADDENDS = [0x561ccd1b, 0x0bcaa747, 0x96cd1c35, 0x32ac3b17] as const;

function rotateLeft(x: number, bits: number): number {
  return (x << bits) | (x >>> (32 - bits));
}

/** MurmurHash3's `fmix32` finalizer, which makes each output bit depend on every input bit. */
function avalanche(word: number): number {
  let h = word ^ (word >>> 16);
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** Adds the other lanes to the first, and then the first to each of the others. */
function mixLanes(h: Int32Array): void {
  h[0] += h[1] + h[2] + h[3];
  for (let i = 1; i < 4; i++) h[i] += h[0];
}

/**
 * Hashes 32-bit words to four signed 32-bit words. The number of input words must be a multiple of four.
 *
 * The result matches the reference implementation if the words are read as little-endian bytes.
 */
export function hash128(words: readonly number[]): Int32Array {
  const h = new Int32Array(4);
  for (let block = 0; block < words.length; block += 4) {
    for (let i = 0; i < 4; i++) {
      const next = (i + 1) & 3;
      const word = Math.imul(
        rotateLeft(Math.imul(words[block + i], FACTORS[i]), WORD_ROTATIONS[i]),
        FACTORS[next],
      );
      h[i] = rotateLeft(h[i] ^ word, LANE_ROTATIONS[i]) + h[next];
      h[i] = Math.imul(h[i], 5) + ADDENDS[i];
    }
  }
  for (let i = 0; i < 4; i++) h[i] ^= words.length * 4;
  mixLanes(h);
  for (let i = 0; i < 4; i++) h[i] = avalanche(h[i]);
  mixLanes(h);
  return h;
}
