/**
 * A server's KV cache. A shared part of a prompt is prefilled once and stored once, however many requests use it.
 * A prompt can have two shared parts: a prefix and a repeated question.
 *
 * All space that no running request uses is in one queue. A request that leaves appends its tokens, last first, and
 * new tokens overwrite the head. So every request's own tokens push idle prefixes out, and a question goes before its
 * prefix. Source: vLLM, "Automatic Prefix Caching", under "Free" and "Eviction".
 */

/** A part of a prompt that other requests may share. */
export interface SharedPart {
  readonly id: number;
  readonly tokens: number;
}

/** Consecutive tokens in the cache, which are overwritten from their end. */
export class Span {
  /** The ID of a shared part, "preempted" if one request may come back for the tokens, or "none". */
  readonly key: number | "preempted" | "none";
  /** Number of tokens that have not been overwritten. */
  tokens: number;
  /** For a shared part: the number of tokens that have been prefilled, and of running requests that use it. */
  read = 0;
  users = 0;
  /** The neighbors in the free queue. A span outside the queue is its own neighbor. */
  previous: Span = this;
  next: Span = this;

  constructor(key: Span["key"], tokens: number) {
    this.key = key;
    this.tokens = tokens;
  }
}

export class KvCache {
  /** Number of tokens that running requests use, which cannot be overwritten. */
  held = 0;
  /** Number of tokens in the free queue. Space that was never used comes before them. */
  private freed = 0;
  /** Joins the two ends of the free queue. It holds no tokens, and its key keeps it from being merged. */
  private readonly ends = new Span("preempted", 0);
  private readonly parts = new Map<number, Span>();

  /** Number of cached shared parts. */
  get sharedParts(): number {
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

  /** Returns the space that a prompt's shared parts need, apart from those that running requests already use. */
  needed(prompt: readonly SharedPart[]): number {
    let needed = 0;
    for (const { id, tokens } of prompt) if (!this.parts.get(id)?.users) needed += tokens;
    return needed;
  }

  /** Reserves a prompt's shared parts. Call `grow` next, which makes room for the tokens that were not cached. */
  use(prompt: readonly SharedPart[]): void {
    for (const { id, tokens } of prompt) {
      const part = this.parts.get(id) ?? new Span(id, 0);
      this.parts.set(id, part);
      if (part.users++ > 0) continue;
      this.remove(part);
      part.tokens = tokens;
      this.held += tokens;
    }
  }

  /** Takes back the tokens that remain of a preempted request, and returns their number. */
  resume(span: Span): number {
    this.remove(span);
    this.held += span.tokens;
    return span.tokens;
  }

  /** Adds a request's own tokens to a cache of `kvCacheTokens` tokens, and overwrites the head of the queue to fit. */
  grow(tokens: number, kvCacheTokens: number): void {
    this.held += tokens;
    while (this.held + this.freed > kvCacheTokens && this.ends.next !== this.ends) {
      const head = this.ends.next;
      const lost = Math.min(head.tokens, this.held + this.freed - kvCacheTokens);
      this.freed -= lost;
      head.tokens -= lost;
      head.read = Math.min(head.read, head.tokens);
      if (head.tokens > 0) return;
      this.remove(head);
      if (typeof head.key === "number") this.parts.delete(head.key);
    }
  }

  /** Records that a request has prefilled the first `read` tokens of its prompt. */
  reached(prompt: readonly SharedPart[], read: number): void {
    let left = read;
    for (const { id, tokens } of prompt) {
      const part = this.parts.get(id) as Span;
      part.read = Math.max(part.read, Math.min(tokens, left));
      left -= tokens;
      if (left <= 0) return;
    }
  }

  /** Frees a request's own tokens, and then the shared parts that no other request uses. */
  release(prompt: readonly SharedPart[], own: Span): void {
    this.append(own);
    for (let i = prompt.length - 1; i >= 0; i--) {
      const part = this.parts.get(prompt[i].id) as Span;
      if (--part.users === 0) this.append(part);
    }
  }

  private append(span: Span): void {
    const { ends } = this;
    const last = ends.previous;
    this.held -= span.tokens;
    this.freed += span.tokens;
    span.next = ends;
    ends.previous = span;
    join(last, span);
  }

  /** Takes a span out of the queue, if it is there. */
  private remove(span: Span): void {
    this.freed -= span.tokens;
    join(span.previous, span.next);
    span.previous = span;
    span.next = span;
  }
}

/** Makes two spans neighbors. They merge if nobody can find either, which bounds the queue of a huge cache. */
function join(first: Span, second: Span): void {
  const merges = first.key === "none" && second.key === "none";
  if (merges) first.tokens += second.tokens;
  first.next = merges ? second.next : second;
  first.next.previous = first;
}
