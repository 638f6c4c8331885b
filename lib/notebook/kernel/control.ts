/**
 * The kernel's control thread. It serves the heartbeat and control channels and watches the parent process.
 *
 * A looping cell blocks the main thread, but the kernel must still echo heartbeats and handle interrupt and
 * shutdown requests (Jupyter messaging specification 5.3, "Introduction").
 */
import { parentPort, Worker, workerData } from "node:worker_threads";
import { KERNEL_LAUNCHER } from "./client.ts";
import { channelAddress, type KernelConnection, unpackMessage } from "./jupyter-wire.ts";
import { type ParentProcess, watchParent } from "./parent.ts";
import { loadZeroMq, OrderedSender, type ZmqSocket } from "./zeromq.ts";

/** Indexes of the flags in the array that the two threads share. */
export const SHARED = {
  /** Set to 1 by an interrupt, and cleared when a cell starts or ends. */
  stopped: 0,
  /**
   * 1 while a cell's own code runs. It is 0 during compilation and imports, which must not be interrupted.
   */
  inCell: 1,
  /** 1 once the control thread has closed its sockets and stopped calling ZeroMQ. */
  closed: 2,
} as const;

interface ControlData {
  readonly connection: KernelConnection;
  readonly shared: Int32Array;
  readonly parent: ParentProcess | undefined;
  /** The bundle of this module, which `kernel-launcher.cjs` runs. */
  readonly code: string | undefined;
}

/** A message from the control thread to the main thread. */
type ControlEvent =
  | { readonly kind: "request"; readonly frames: readonly Uint8Array[] }
  | { readonly kind: "interrupt" }
  | { readonly kind: "listening" }
  | { readonly kind: "failed"; readonly message: string; readonly code: string | undefined };

/** Time that an interrupted cell has to stop on its own before the process gets SIGINT. */
const INTERRUPT_GRACE_MS = 200;
/** Time that the kernel has to exit after a shutdown request before it is killed. */
const SHUTDOWN_MS = 3000;
/**
 * Maximum time to wait at exit for the control thread to close its sockets. The process aborts if it exits
 * while that thread is binding the sockets, and a thread can take seconds to start on a busy machine. This
 * timeout expires only if the thread has died.
 */
const CLOSE_MS = 20_000;

/** The main thread's handle to the control thread. */
export class ControlThread {
  /**
   * Resolves once both channels are bound. Rejects with the socket error if, for example, a port is in use.
   */
  readonly listening: Promise<void>;
  readonly #worker: Worker;
  readonly #shared: Int32Array;

  constructor(data: ControlData, onRequest: (frames: Buffer[]) => void, onInterrupt: () => void) {
    this.#shared = data.shared;
    this.#worker = new Worker(KERNEL_LAUNCHER, { workerData: data, execArgv: [] });
    this.listening = new Promise<void>((resolve, reject) => {
      this.#worker.on("error", reject);
      this.#worker.on("message", (event: ControlEvent) => {
        if (event.kind === "request")
          onRequest(
            event.frames.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length)),
          );
        else if (event.kind === "interrupt") onInterrupt();
        else if (event.kind === "listening") resolve();
        else reject(Object.assign(new Error(event.message), { code: event.code }));
      });
    });
    // Avoid an unhandled rejection before the caller awaits this promise.
    this.listening.catch(() => {});
  }

  send(frames: readonly (string | Buffer)[]): void {
    this.#worker.postMessage(frames);
  }

  /**
   * Flushes pending messages and closes the channels. ZeroMQ aborts a process that exits with open sockets.
   */
  close(): void {
    this.#worker.postMessage(null);
    Atomics.wait(this.#shared, SHARED.closed, 0, CLOSE_MS);
  }
}

/** The control thread's main function. */
export async function runControlThread(): Promise<void> {
  const { connection, shared, parent } = workerData as ControlData;
  const sockets: ZmqSocket[] = [];
  const close = (): void => {
    for (const socket of sockets) socket.close();
  };
  const post = (event: ControlEvent): void => parentPort?.postMessage(event);
  const interrupt = (): void => {
    Atomics.store(shared, SHARED.stopped, 1);
    post({ kind: "interrupt" });
    // SIGINT stops code that blocks outside the cell's own source. Keep sending the signal until the main
    // thread clears the `stopped` flag.
    const signal = (): void => {
      if (Atomics.load(shared, SHARED.stopped) === 0 || Atomics.load(shared, SHARED.inCell) === 0) return;
      process.kill(process.pid, "SIGINT");
      setTimeout(signal, INTERRUPT_GRACE_MS);
    };
    if (process.platform !== "win32") setTimeout(signal, INTERRUPT_GRACE_MS);
  };
  if (parent !== undefined) watchParent(parent, interrupt);
  try {
    const { Router } = loadZeroMq();
    const heartbeat = new Router({ linger: 0 });
    const control = new Router({ linger: 500 });
    sockets.push(heartbeat, control);
    await heartbeat.bind(channelAddress(connection, "hb"));
    await control.bind(channelAddress(connection, "control"));
    const sender = new OrderedSender(control);
    parentPort?.on("message", (frames: readonly (string | Uint8Array)[] | null) => {
      if (frames === null) void sender.drained().then(close);
      else sender.send(frames.map((frame) => (typeof frame === "string" ? frame : Buffer.from(frame))));
    });
    post({ kind: "listening" });
    const echoed = (async () => {
      for await (const frames of heartbeat) await heartbeat.send(frames);
    })();
    for await (const frames of control) {
      try {
        const { msg_type } = unpackMessage(connection.key, frames).header;
        if (msg_type === "interrupt_request") interrupt();
        if (msg_type === "shutdown_request")
          setTimeout(() => process.kill(process.pid, "SIGKILL"), SHUTDOWN_MS);
      } catch {
        // Ignore the invalid message here. The main thread parses it again and logs the reason.
      }
      post({ kind: "request", frames });
    }
    await echoed;
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    close();
    post({ kind: "failed", message, code });
  }
  // The receive loops call ZeroMQ once more after their sockets close, and exiting during such a call aborts
  // the process.
  setImmediate(() => {
    Atomics.store(shared, SHARED.closed, 1);
    Atomics.notify(shared, SHARED.closed);
  });
}
