/**
 * Loads ZeroMQ lazily from tslab's dependencies, so that importing Protolab does not load a native module.
 */
import { createRequire } from "node:module";

/** The subset of a ZeroMQ socket that Protolab uses. `send` may throw EBUSY; see `OrderedSender`. */
export interface ZmqSocket extends AsyncIterable<Buffer[]> {
  bind(address: string): Promise<void>;
  connect(address: string): void;
  send(frames: readonly (string | Buffer)[]): Promise<void>;
  close(): void;
}

export interface ZmqSubscriber extends ZmqSocket {
  subscribe(prefix: string): void;
}

/** Options of a connecting socket, in milliseconds. */
interface ClientOptions {
  linger?: number;
  reconnectInterval?: number;
}

/** The ZeroMQ socket constructors that Protolab uses. */
export interface ZeroMq {
  readonly Dealer: new (options?: ClientOptions & { routingId?: string }) => ZmqSocket;
  readonly Router: new (options?: { linger?: number }) => ZmqSocket;
  readonly Reply: new (options?: { linger?: number }) => ZmqSocket;
  readonly Publisher: new (options?: { sendHighWaterMark?: number; linger?: number }) => ZmqSocket;
  readonly Subscriber: new (options?: ClientOptions & { receiveHighWaterMark?: number }) => ZmqSubscriber;
}

/** Loads the `zeromq` package that tslab depends on. */
export function loadZeroMq(): ZeroMq {
  const here = createRequire(import.meta.url);
  return createRequire(here.resolve("tslab"))("zeromq") as ZeroMq;
}

/**
 * Sends messages over one socket in order, queueing them while the socket is busy.
 *
 * zeromq.js throws EBUSY after about 512 sends in one event loop iteration, which a `console.log` loop easily
 * reaches. Further messages then wait for the next iteration. While the socket is not busy, messages are sent
 * immediately, so that a cell that blocks the event loop still shows its progress.
 */
export class OrderedSender {
  readonly #socket: ZmqSocket;
  readonly #waiting: (readonly (string | Buffer)[])[] = [];
  #last: Promise<void> = Promise.resolve();
  #scheduled: Promise<void> | undefined;

  constructor(socket: ZmqSocket) {
    this.#socket = socket;
  }

  send(frames: readonly (string | Buffer)[]): void {
    if (this.#waiting.length > 0 || !this.#try(frames)) {
      this.#waiting.push(frames);
      this.#scheduled ??= this.#sendWaiting();
    }
  }

  /** Resolves once all queued messages have been handed to the socket. */
  async drained(): Promise<void> {
    await this.#scheduled;
    await this.#last;
  }

  /**
   * Tries to send a message and returns false if the socket is busy. Messages to a closed socket are dropped.
   */
  #try(frames: readonly (string | Buffer)[]): boolean {
    try {
      this.#last = this.#socket.send(frames).catch(() => {});
      return true;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code !== "EBUSY";
    }
  }

  async #sendWaiting(): Promise<void> {
    while (this.#waiting.length > 0) {
      await new Promise((resolve) => setImmediate(resolve));
      let sent = 0;
      while (sent < this.#waiting.length && this.#try(this.#waiting[sent]!)) sent++;
      this.#waiting.splice(0, sent);
    }
    this.#scheduled = undefined;
  }
}
