/**
 * Portable SHA-256 of strings. Result IDs and seeds derive from this hash, so the hash must be the same on
 * every platform.
 */
import { sha256 as digest } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

/** Returns the 32-byte SHA-256 digest (FIPS 180-4) of a string's UTF-8 encoding. */
export function sha256(text: string): Uint8Array {
  return digest(utf8ToBytes(text));
}

/** Returns the SHA-256 digest as 64 hexadecimal digits. */
export function sha256Hex(text: string): string {
  return bytesToHex(sha256(text));
}
