/**
 * The "protolab" Jupyter kernel: tslab's compiler and executor behind a custom server.
 *
 * tslab 1.0.22's own server is not used because it never sends `execute_input` (so `In [ ]` stays empty) or
 * `error`, throws after 512 prints in one loop, and drops requests for 200 ms after an error. Messages follow
 * the Jupyter messaging specification 5.3.
 */

import { readFileSync } from "node:fs";
import { messageOf } from "../../core/errors.ts";
import { prepareKernelTypeScript } from "../compiler/typescript.ts";
import type { MimeBundle } from "../mime.ts";
import { shortenConsoleTables } from "../mime.ts";
import { projectRoot } from "../project-root.ts";
import { CellRunner } from "./cell.ts";
import { errorContent } from "./cell-failure.ts";
import type { CellContext } from "./cell-streams.ts";
import { PORT_TAKEN } from "./client.ts";
import { ControlThread, SHARED } from "./control.ts";
import { KernelHistory } from "./history.ts";
import {
  type Channel,
  channelAddress,
  type KernelConnection,
  packMessage,
  unpackMessage,
  type WireContent,
  type WireMessage,
  wireHeader,
} from "./jupyter-wire.ts";
import { PARENT_VARIABLE, parentProcess } from "./parent.ts";
import { fileState } from "./read-files.ts";
import { StaleCellTracker, StaleNotice } from "./stale-cells.ts";
import { loadZeroMq, OrderedSender, type ZmqSocket } from "./zeromq.ts";

/** Time to wait after a cell fails, so that already-sent requests arrive and can be aborted. */
const ABORT_MS = 20;

interface Request {
  readonly message: WireMessage;
  readonly reply: Pick<OrderedSender, "send">;
}

class KernelServer {
  readonly #connection: KernelConnection;
  readonly #cells: CellRunner;
  readonly #session = `kernel-${process.pid}`;
  readonly #sockets: ZmqSocket[] = [];
  readonly #iopub: OrderedSender;
  #shell: OrderedSender | undefined;
  /** Resolves once the shell socket has closed. */
  #listening: Promise<void> | undefined;
  readonly #publisher: ZmqSocket;
  readonly #queue: Request[] = [];
  readonly #control: ControlThread;
  readonly #history = new KernelHistory();
  readonly #staleTracker = new StaleCellTracker();
  readonly #staleNotice = new StaleNotice();
  #running: WireMessage | undefined;
  #count = 0;
  /** The resources that keep the event loop alive before any cell has run. */
  #baselineResources: readonly string[] | undefined;

  constructor(connection: KernelConnection, notebookFolder: string, controlCode: string | undefined) {
    this.#connection = connection;
    // Disable the high-water mark. By default, a publisher silently drops messages beyond 1,000.
    this.#publisher = new (loadZeroMq().Publisher)({ sendHighWaterMark: 0, linger: 500 });
    this.#iopub = new OrderedSender(this.#publisher);
    const shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SHARED).length));
    this.#control = new ControlThread(
      { connection, shared, parent: parentProcess(), code: controlCode },
      (frames) => this.#read(frames, this.#control),
      () => this.interrupt(),
    );
    // Processes started by cells must not treat this kernel's parent as their own.
    delete process.env[PARENT_VARIABLE];
    process.on("exit", () => this.#control.close());
    this.#cells = new CellRunner(process.cwd(), notebookFolder, shared);
  }

  async start(): Promise<void> {
    const zmq = loadZeroMq();
    const bind = async (socket: ZmqSocket, channel: Channel): Promise<ZmqSocket> => {
      this.#sockets.push(socket);
      await socket.bind(channelAddress(this.#connection, channel));
      return socket;
    };
    await bind(this.#publisher, "iopub");
    await bind(new zmq.Router(), "stdin");
    await this.#control.listening;
    this.#listening = this.#listen(await bind(new zmq.Router({ linger: 500 }), "shell"));
  }

  interrupt(): void {
    this.#cells.interrupt();
  }

  reportLateError(kind: "UncaughtException" | "UnhandledRejection", thrown: unknown): void {
    this.#cells.reportLateError(kind, thrown);
  }

  async #listen(socket: ZmqSocket): Promise<void> {
    const reply = new OrderedSender(socket);
    this.#shell = reply;
    for await (const frames of socket) this.#read(frames, reply);
  }

  #read(frames: readonly Buffer[], reply: Request["reply"]): void {
    try {
      this.#dispatch({ message: unpackMessage(this.#connection.key, frames), reply });
    } catch (error) {
      console.error("kernel: ignored a request:", messageOf(error));
    }
  }

  #dispatch(request: Request): void {
    if (request.message.header.msg_type === "execute_request") {
      this.#baselineResources ??= process.getActiveResourcesInfo();
      this.#queue.push(request);
      if (this.#running === undefined) void this.#drainQueue();
      return;
    }
    this.#status(request.message, "busy");
    if (request.message.header.msg_type === "settle_request") {
      this.#settle(request);
      return;
    }
    const replyContent = this.#handleImmediate(request.message);
    if (replyContent !== undefined) this.#finish(request, replyContent);
    else this.#idle(request.message);
    if (request.message.header.msg_type === "shutdown_request") void this.#stop();
  }

  /** Handles the requests that bypass the execution queue. Returns undefined if there is no reply. */
  #handleImmediate(message: WireMessage): WireContent | undefined {
    const { header, content } = message;
    const code = String(content["code"] ?? "");
    const cursor = Number(content["cursor_pos"] ?? code.length);
    switch (header.msg_type) {
      case "kernel_info_request":
        return this.#cells.info();
      case "is_complete_request":
        return this.#cells.isComplete(code);
      case "inspect_request":
        return this.#cells.inspect(code, cursor);
      case "complete_request":
        return this.#cells.complete(code, cursor);
      case "comm_info_request":
        return { status: "ok", comms: {} };
      case "history_request":
        return this.#history.answer(content);
      case "comm_open":
        // Cells cannot register comm targets, so close the comm immediately.
        this.#publish(message, "comm_close", { comm_id: content["comm_id"], data: {} });
        return undefined;
      case "interrupt_request":
        this.interrupt();
        return { status: "ok" };
      // A Protolab extension that lets the runner type-check all cells before it runs any.
      case "expect_request":
        return {
          status: "ok",
          failure: this.#cells.check(content["cells"] as readonly string[], content["isChecked"] === true),
        };
      case "shutdown_request":
        return { status: "ok", restart: content["restart"] === true };
      default:
        return undefined;
    }
  }

  async #drainQueue(): Promise<void> {
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      this.#running = next.message;
      this.#status(next.message, "busy");
      const outcome = await this.#execute(next.message);
      let stale: Request[] = [];
      if (outcome["status"] === "error" && next.message.content["stop_on_error"] !== false) {
        // "Run all" has already sent the remaining cells, and they may still be unread in the socket if this
        // cell blocked the event loop. Read and abort them now. Requests sent after the reply run normally.
        await new Promise((resolve) => setTimeout(resolve, ABORT_MS));
        stale = this.#queue.splice(0);
      }
      this.#running = undefined;
      this.#finish(next, outcome);
      for (const request of stale) {
        this.#status(request.message, "busy");
        this.#finish(request, { status: "aborted", execution_count: this.#count });
      }
    }
  }

  #finish(request: Request, outcome: WireContent): void {
    this.#reply(request, outcome);
    this.#idle(request.message);
  }

  #status(parent: WireMessage, execution_state: "busy" | "idle"): void {
    this.#publish(parent, "status", { execution_state });
  }

  /** Publishes `idle` for a finished request, then `busy` again if a cell is still running. */
  #idle(parent: WireMessage): void {
    this.#status(parent, "idle");
    if (this.#running !== undefined) this.#status(this.#running, "busy");
  }

  async #execute(message: WireMessage): Promise<WireContent> {
    const code = String(message.content["code"] ?? "");
    const silent = message.content["silent"] === true;
    const storesHistory = !silent && message.content["store_history"] !== false;
    if (storesHistory) this.#count++;
    const count = this.#count;
    let shown: string | null = null;
    const { cellId, labCellId = cellId, deletedCells } = message.metadata ?? {};
    const context: CellContext = {
      count,
      id: typeof labCellId === "string" ? labCellId : undefined,
      publish: (type, content) => {
        if (type === "execute_result") shown = String((content["data"] as MimeBundle)["text/plain"] ?? "");
        if (!silent) this.#publish(message, type, content);
      },
    };
    context.publish("execute_input", { code, execution_count: count });
    const failure = await this.#cells.run(code, context);
    // `files` is a Protolab extension. Clients use it to flag outputs as stale when a file changes.
    const use = this.#cells.fileUse();
    if (storesHistory) this.#history.add(count, code, shown);
    if (failure !== undefined) context.publish("error", { ...errorContent(failure) });
    if (Array.isArray(deletedCells)) for (const cell of deletedCells) this.#staleTracker.forget(cell);
    if (typeof cellId === "string" && !silent) {
      const { javascript } = this.#cells;
      const ok = failure === undefined;
      // A cell that throws may already have assigned variables. One that does not compile has not.
      if (ok || javascript !== "") this.#staleTracker.recordRun(cellId, count, javascript, use.files, ok);
      this.#staleNotice.update(this.#staleTracker.old(fileState), context);
    }
    if (failure === undefined) {
      const user_expressions = await this.#evaluate(message.content["user_expressions"], context);
      return { status: "ok", execution_count: count, user_expressions, payload: [], ...use };
    }
    return { status: "error", execution_count: count, ...failure, ...use };
  }

  /** Evaluates a request's `user_expressions`, returning display data or an error for each. */
  async #evaluate(expressions: unknown, context: CellContext): Promise<WireContent> {
    const values: Record<string, unknown> = {};
    for (const [name, expression] of Object.entries(expressions ?? {}))
      values[name] = await this.#cells.evaluate(String(expression), context);
    return values;
  }

  #publish(parent: WireMessage, type: string, content: WireContent): void {
    const header = wireHeader(type, this.#session);
    // iopub subscribers filter on the first frame, which by convention is the message type.
    const identities = [Buffer.from(type)];
    this.#iopub.send(
      packMessage(this.#connection.key, { identities, header, parent: parent.header, content }),
    );
  }

  #reply({ message, reply }: Request, content: WireContent): void {
    const header = wireHeader(message.header.msg_type.replace(/_request$/, "_reply"), this.#session);
    const { identities, header: parent } = message;
    reply.send(packMessage(this.#connection.key, { identities, header, parent, content }));
  }

  /**
   * Replies after a delay on this process's own timer. This is a Protolab extension for the notebook runner.
   *
   * Node fires timers in order, so any earlier timer that a cell set runs before the reply, even on a busy
   * machine. A delay in the runner could expire while this process was descheduled. The delay is skipped if
   * the cells left nothing pending.
   */
  #settle(request: Request): void {
    const left = process.getActiveResourcesInfo();
    for (const known of this.#baselineResources ?? [])
      if (left.includes(known)) left.splice(left.indexOf(known), 1);
    const seconds = left.length === 0 ? 0 : Number(request.message.content["seconds"] ?? 0);
    setTimeout(() => {
      this.#cells.flush();
      this.#finish(request, { status: "ok" });
    }, seconds * 1000);
  }

  async #stop(): Promise<void> {
    await Promise.all([this.#shell?.drained(), this.#iopub.drained()]);
    this.#cells.close();
    for (const socket of this.#sockets) socket.close();
    // Exit explicitly, because a cell may have left a timer or worker running. The receive loop must end first,
    // and sockets linger for at most 0.5 s.
    await this.#listening;
    setImmediate(() => process.exit(0));
  }
}

/**
 * Starts the kernel with the given Jupyter connection file.
 *
 * Clients start it in the notebook's folder, from which relative imports are resolved. It then changes the
 * working directory to the project root (see `projectRoot`).
 *
 * @param controlCode the bundle of `control.ts`, if there is one
 */
export function startKernel(connectionFile: string | undefined, controlCode?: string): void {
  if (connectionFile === undefined) {
    console.error("kernel: expected the path of a Jupyter connection file");
    process.exit(2);
  }
  const connection = JSON.parse(readFileSync(connectionFile, "utf8")) as KernelConnection;
  const notebookFolder = process.cwd();
  process.chdir(projectRoot(notebookFolder));
  prepareKernelTypeScript(process.cwd());
  shortenConsoleTables();
  const server = new KernelServer(connection, notebookFolder, controlCode);
  process.on("SIGINT", () => server.interrupt());
  process.on("uncaughtException", (thrown) => server.reportLateError("UncaughtException", thrown));
  process.on("unhandledRejection", (thrown) => server.reportLateError("UnhandledRejection", thrown));
  server.start().catch((error: NodeJS.ErrnoException) => {
    process.stderr.write(`kernel: ${error.message}\n`);
    process.exit(error.code === "EADDRINUSE" ? PORT_TAKEN : 1);
  });
}
