/**
 * A server's prefix cache. A shared part of a prompt is prefilled once and stored once, however many requests
 * use it.
 *
 * A prompt can have two shared parts: a prefix and a repeated question. Unused parts are evicted in LRU
 * order and from their ends, so a question goes before its prefix. Source: vLLM, "Automatic Prefix Caching".
 */

/** A part of a prompt that other requests may share. */
export interface SharedPart {
  readonly id: number;
  readonly tokens: number;
}

interface CachedPart {
  /** Number of this part's tokens that have not been overwritten. */
  tokens: number;
  /** Number of this part's tokens that have been prefilled. */
  read: number;
  users: number;
}

export class PrefixMemory {
  /** Number of tokens in parts that running requests use, which cannot be evicted. */
  pinned = 0;
  private tokens = 0;
  private readonly parts = new Map<number, CachedPart>();

  /** Number of cached parts. */
  get size(): number {
    return this.parts.size;
  }

  /** Returns the number of leading prompt tokens that are cached and need no prefill. */
  found(prompt: readonly SharedPart[]): number {
    let found = 0;
    for (const { id, tokens } of prompt) {
      const read = this.parts.get(id)?.read ?? 0;
      found += read;
      if (read < tokens) break;
    }
    return found;
  }

  /**
   * Returns how many more tokens of KV cache a request's shared prompt parts need. Parts that running
   * requests already use need no additional space.
   */
  needed(prompt: readonly SharedPart[]): number {
    let needed = 0;
    for (const { id, tokens } of prompt) if (!this.parts.get(id)?.users) needed += tokens;
    return needed;
  }

  use(prompt: readonly SharedPart[]): void {
    for (let i = prompt.length - 1; i >= 0; i--) {
      const { id, tokens } = prompt[i];
      const held = this.parts.get(id) ?? { tokens: 0, read: 0, users: 0 };
      this.tokens += tokens - held.tokens;
      held.tokens = tokens;
      if (held.users++ === 0) this.pinned += tokens;
      this.parts.delete(id);
      this.parts.set(id, held);
    }
  }

  /** Records that a request has prefilled the first `read` tokens of its prompt. */
  reached(prompt: readonly SharedPart[], read: number): void {
    let left = read;
    for (const { id, tokens } of prompt) {
      const held = this.parts.get(id) as CachedPart;
      held.read = Math.max(held.read, Math.min(tokens, left));
      left -= tokens;
      if (left <= 0) return;
    }
  }

  release(prompt: readonly SharedPart[]): void {
    for (const { id, tokens } of prompt) {
      const held = this.parts.get(id) as CachedPart;
      if (--held.users === 0) this.pinned -= tokens;
    }
  }

  /** Overwrites unused parts until the cache fits in `room` tokens. */
  shrink(room: number): void {
    if (this.tokens <= room) return;
    for (const [id, held] of this.parts) {
      if (held.users > 0) continue;
      const lost = Math.min(held.tokens, this.tokens - room);
      this.tokens -= lost;
      held.tokens -= lost;
      held.read = Math.min(held.read, held.tokens);
      if (held.tokens === 0) this.parts.delete(id);
      if (this.tokens <= room) return;
    }
  }
}
