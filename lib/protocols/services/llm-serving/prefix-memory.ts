/**
 * Parts of prompts in the memory of a server: read once, and held once however many requests use them.
 *
 * A prompt may begin with a shared prefix, and the question after it may be asked again. Parts that no request uses are dropped, least
 * recently used first, questions before their prefix. Source: vLLM, "Automatic Prefix Caching".
 */

/** A part of a prompt that others may share. */
export interface SharedPart {
  readonly id: number;
  readonly tokens: number;
}

interface Held {
  readonly tokens: number;
  /** Tokens of it that have been read. */
  read: number;
  users: number;
}

export class PrefixMemory {
  /** Tokens of parts that running requests use: these cannot be dropped. */
  pinned = 0;
  private tokens = 0;
  private readonly parts = new Map<number, Held>();

  /** Number of cached parts. */
  get size(): number {
    return this.parts.size;
  }

  /** Tokens at the beginning of a prompt that need not be read again. */
  found(prompt: readonly SharedPart[]): number {
    let found = 0;
    for (const { id, tokens } of prompt) {
      const read = this.parts.get(id)?.read ?? 0;
      found += read;
      if (read < tokens) break;
    }
    return found;
  }

  /** Tokens of memory that a request needs for its shared parts, unless running requests hold them. */
  needed(prompt: readonly SharedPart[]): number {
    let needed = 0;
    for (const { id, tokens } of prompt) if (!this.parts.get(id)?.users) needed += tokens;
    return needed;
  }

  use(prompt: readonly SharedPart[]): void {
    for (let i = prompt.length - 1; i >= 0; i--) {
      const { id, tokens } = prompt[i];
      const known = this.parts.get(id);
      const held = known ?? { tokens, read: 0, users: 0 };
      if (known === undefined) this.tokens += tokens;
      if (held.users++ === 0) this.pinned += tokens;
      this.parts.delete(id);
      this.parts.set(id, held);
    }
  }

  /** A request has read its prompt as far as this. */
  reached(prompt: readonly SharedPart[], read: number): void {
    let left = read;
    for (const { id, tokens } of prompt) {
      const held = this.parts.get(id) as Held;
      held.read = Math.max(held.read, Math.min(tokens, left));
      left -= tokens;
      if (left <= 0) return;
    }
  }

  release(prompt: readonly SharedPart[]): void {
    for (const { id, tokens } of prompt) {
      const held = this.parts.get(id) as Held;
      if (--held.users === 0) this.pinned -= tokens;
    }
  }

  /** Drops what no request uses until the rest fits into so many tokens. */
  shrink(room: number): void {
    if (this.tokens <= room) return;
    for (const [id, { tokens, users }] of this.parts) {
      if (users > 0) continue;
      this.parts.delete(id);
      this.tokens -= tokens;
      if (this.tokens <= room) return;
    }
  }
}
