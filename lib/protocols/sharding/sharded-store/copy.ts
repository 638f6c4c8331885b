/**
 * Live migration of a shard between servers. The source copies data while serving, recopies the keys written
 * meanwhile, then stops serving and hands over.
 *
 * Source: Clark et al., "Live migration of virtual machines", NSDI 2005, §3 (pre-copy). Safety does not
 * depend on messages arriving in order, once, or on time. The target takes over only when it has every key at
 * the version at which the source stopped. Otherwise, it reports the missing data. Either side may therefore
 * crash and restart at any point.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { Cell, Handover, Migrate, ShardContext } from "./messages.ts";
import type { ServerNode, Waiting } from "./server.ts";

/** Maximum number of rounds of recopying dirty keys before the source stops serving anyway. */
const MAX_PRECOPY_ROUNDS = 8;

/** The data sent in one chunk: a range of positions, or a batch of dirty keys. */
interface Part {
  readonly bytes: number;
  readonly keys: readonly number[];
}

export class OutgoingMove {
  readonly order: Migrate;
  /** True once the source has stopped serving the shard. */
  handingOver = false;
  /** Dirty keys: those written since they were last copied. */
  dirtyKeys = new Set<number>();
  readonly parked: Waiting[] = [];
  private readonly server: ServerNode;
  private parts: Part[] | null = null;
  private next = 0;
  private rounds = 0;
  private readonly inFlight = new Set<number>();
  private lastSent = 0;
  private lastPaced = Number.NEGATIVE_INFINITY;

  constructor(server: ServerNode, order: Migrate) {
    this.server = server;
    this.order = order;
  }

  covers(position: number): boolean {
    return position >= this.order.first && position < this.order.end;
  }

  /**
   * Seconds until the copy timer should fire, either to send the next rate-limited chunk or to retransmit.
   */
  get pause(): number {
    const { copyRate, chunkBytes, copyRetry } = this.server.settings;
    if (copyRate === 0 || this.handingOver) return copyRetry;
    return Math.min(copyRetry, (8 * chunkBytes) / copyRate);
  }

  /**
   * Sends as many chunks as the window and rate limit allow. Starts the handover once everything has been
   * copied.
   */
  advance(context: ShardContext): void {
    if (this.handingOver) {
      this.handOver(context);
      return;
    }
    const { settings } = this.server;
    this.parts ??= partsOf(this.server, this.order);
    while (this.inFlight.size < settings.copyWindow && this.next < this.parts.length) {
      if (settings.copyRate > 0 && !this.takeSendSlot(context)) return;
      this.sendPart(this.next++, context);
    }
    if (this.next < this.parts.length || this.inFlight.size > 0) return;
    if (
      this.dirtyKeys.size * settings.valueBytes > settings.chunkBytes &&
      this.rounds++ < MAX_PRECOPY_ROUNDS
    ) {
      this.parts.push(...rewrittenParts(this.dirtyKeys, settings));
      this.dirtyKeys = new Set();
      this.advance(context);
      return;
    }
    this.handingOver = true;
    this.server.rules.stopServing(this.server, this);
    this.server.rules.saveGave(this.server, this, context);
    this.server.counts.rewritten += this.dirtyKeys.size;
    this.handOver(context);
  }

  onTimer(context: ShardContext): void {
    const silent = context.localTime() - this.lastSent >= this.server.settings.copyRetry;
    if (!this.handingOver && silent) for (const part of this.inFlight) this.sendPart(part, context);
    if (!this.handingOver || silent) this.advance(context);
  }

  acknowledged(part: number, context: ShardContext): void {
    if (this.inFlight.delete(part) && (!this.handingOver || this.inFlight.size === 0)) this.advance(context);
  }

  /** Resends the data that the target reports missing, and then repeats the handover. */
  repair(parts: readonly number[], keys: readonly number[], context: ShardContext): void {
    this.parts ??= partsOf(this.server, this.order);
    for (const key of keys) this.dirtyKeys.add(key);
    for (const part of parts) if (part < this.parts.length) this.sendPart(part, context);
    if (parts.length === 0) this.handOver(context);
  }

  /**
   * Enforces the `copyRate` limit. If a chunk may be sent now, counts it against the limit and returns true.
   */
  private takeSendSlot(context: ShardContext): boolean {
    const now = context.localTime();
    const { chunkBytes, copyRate } = this.server.settings;
    const interval = (8 * chunkBytes) / copyRate;
    if (now < this.lastPaced + interval * (1 - 1e-9)) return false;
    this.lastPaced = now;
    context.setTimer("copy", this.pause);
    return true;
  }

  private sendPart(number: number, context: ShardContext): void {
    const { keys, bytes } = (this.parts as Part[])[number];
    this.inFlight.add(number);
    this.lastSent = context.localTime();
    this.server.counts.sentBytes += bytes;
    context.barrier(); // Send only durable values, which a crash cannot roll back.
    context.send(this.order.to, {
      kind: "chunk",
      epoch: this.order.epoch,
      part: number,
      cells: cellsOf(this.server, keys),
      bytes,
    });
  }

  private handOver(context: ShardContext): void {
    const { first, end, epoch, to } = this.order;
    const { settings, rules } = this.server;
    this.parts ??= partsOf(this.server, this.order);
    this.lastSent = context.localTime();
    const bytes = this.dirtyKeys.size * settings.valueBytes;
    this.server.counts.sentBytes += bytes;
    context.barrier();
    context.send(to, {
      kind: "handover",
      first,
      end,
      epoch,
      parts: this.parts.length,
      cells: cellsOf(this.server, [...this.dirtyKeys]),
      manifest: writtenIn(this.server, this.order),
      applied: rules.appliedOf(this.server),
      bytes,
    });
  }
}

/** Returns the stored values of the given keys, skipping keys that have never been written. */
function cellsOf({ cells }: { readonly cells: ReadonlyMap<number, Cell> }, keys: readonly number[]): Cell[] {
  return keys.flatMap((key) => cells.get(key) ?? []);
}

/** Returns the stored values of all written keys in a range of positions. */
function writtenIn(server: ServerNode, { first, end }: Pick<Migrate, "first" | "end">): Cell[] {
  const cells: Cell[] = [];
  for (const cell of server.cells.values()) {
    const position = server.layout.positionOf(cell.key);
    if (position >= first && position < end) cells.push(cell);
  }
  return cells;
}

/**
 * Splits a shard into chunks of about `chunkBytes`. Each chunk lists only those of its keys that have been
 * written.
 */
function partsOf(server: ServerNode, { first, end }: Migrate): Part[] {
  const { layout, settings } = server;
  const cuts = [first];
  const bytesOf: number[] = [];
  let bytes = 0;
  for (let position = first; position < end; position++) {
    bytes += layout.keysIn(position, position + 1) * settings.valueBytes;
    if (bytes < settings.chunkBytes && position + 1 < end) continue;
    cuts.push(position + 1);
    bytesOf.push(bytes);
    bytes = 0;
  }
  const keys: number[][] = bytesOf.map(() => []);
  const cells = writtenIn(server, { first, end });
  const at = (key: number): number => layout.positionOf(key);
  cells.sort((a, b) => at(a.key) - at(b.key) || a.key - b.key);
  let part = 0;
  for (const { key } of cells) {
    while (at(key) >= cuts[part + 1]) part++;
    keys[part].push(key);
  }
  return bytesOf.map((size, i) => ({ bytes: size, keys: keys[i] }));
}

/** Packs dirty keys into chunks. */
function rewrittenParts(keys: ReadonlySet<number>, settings: ServerNode["settings"]): Part[] {
  const { chunkBytes, valueBytes } = settings;
  const each = Math.max(1, Math.floor(chunkBytes / valueBytes));
  const list = [...keys];
  const parts: Part[] = [];
  for (let from = 0; from < list.length; from += each) {
    const some = list.slice(from, from + each);
    parts.push({ keys: some, bytes: some.length * valueBytes });
  }
  return parts;
}

/**
 * Handles a handover at the target. Takes ownership if all data has arrived, and otherwise reports the
 * missing parts.
 */
export function handOver(server: ServerNode, message: Handover, from: NodeId, context: ShardContext): void {
  const { first, end, epoch, manifest, cells } = message;
  const piece = { first, end, owner: server.self, epoch };
  if (!server.rules.mayTake(server, message)) {
    context.barrier();
    context.send(from, { kind: "taken", piece });
    context.send(0, { kind: "taken", piece });
    return;
  }
  const staged = server.stagedFor(epoch);
  for (const cell of cells) staged.cells.set(cell.key, cell);
  const { parts, keys } = server.rules.lacks(staged, message);
  if (parts.length + keys.length > 0) {
    context.send(from, { kind: "missing", epoch, parts, keys });
    return;
  }
  const arrived = cellsOf(
    staged,
    manifest.map(({ key }) => key),
  );
  for (const cell of arrived) server.cells.set(cell.key, cell);
  server.applied.merge(message.applied);
  server.staged.delete(epoch);
  server.map.learn(piece);
  server.counts.taken++;
  server.rules.saveTook(
    { kind: "took", piece, cells: arrived, applied: message.applied, bytes: message.bytes },
    context,
  );
  context.claim("owner", epoch, server.self);
  context.send(from, { kind: "taken", piece });
  context.send(0, { kind: "taken", piece });
}

/** Finishes a migration at the source by deleting the migrated values. Returns their keys. */
export function confirm(server: ServerNode, out: OutgoingMove): number[] {
  const { epoch } = out.order;
  server.outgoing = server.outgoing.filter((move) => move !== out);
  const keys = writtenIn(server, out.order)
    .map((cell) => cell.key)
    .filter((key) => server.rules.mayDrop(server, key, epoch));
  for (const key of keys) server.cells.delete(key);
  return keys;
}
