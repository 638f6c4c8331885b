/**
 * Tracks open notebooks and their browser tabs, and handles the requests that tabs send over WebSockets.
 *
 * Browsers allow only six HTTP connections per server, so an event stream per tab would block the seventh
 * tab. WebSockets do not count toward that limit.
 */
import type { IncomingMessage } from "node:http";
import { dirname } from "node:path";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";
import { messageOf } from "../../core/errors.ts";
import { renameIfFree } from "../../files/copy.ts";
import type { FileSource } from "../../files/file-source.ts";
import { attempt } from "../../files/written-files.ts";
import { notebookSource, readNotebook } from "../../notebook/notebook-file.ts";
import { filesOf } from "../../notebook/out-of-date.ts";
import { reasonOf } from "../../runs/file-error.ts";
import type { NotebookEvent, RunRequest, WrittenCell, WrittenCode } from "../messages.ts";
import { HttpError } from "./http-error.ts";
import { LiveKernel } from "./live-kernel.ts";
import { OTHER_VERSION, textHtml } from "./notebook-view.ts";
import { RecoveryCopies } from "./recovery-copies.ts";

/** A request from a page. The reply carries the same `id`. */
type PageRequest = { readonly id: number } & (
  | ({ readonly ask: "run" } & RunRequest)
  | { readonly ask: "skip"; readonly cell: string }
  | { readonly ask: "catchUp"; readonly since: number; readonly page?: string; readonly inputs?: string[] }
  | { readonly ask: "stop" | "restart" }
  | {
      readonly ask: "complete" | "inspect";
      readonly code: string;
      readonly cursor: number;
      readonly above: readonly WrittenCode[];
    }
  | ({ readonly ask: "render" } & Pick<WrittenCell, "source" | "attachments">)
);

/** How long a kernel stays alive after its last editor closes, so that variables survive a reload. */
const IDLE_TIMEOUT_MS = 600_000;

/** The maximum size of a WebSocket message. Requests contain only cell sources. */
const MAX_MESSAGE_BYTES = 1 << 24;

/** A kernel and the tabs that use it. */
interface Session {
  /** The path of the notebook. A rename keeps its folder, in which the kernel started. */
  file: string;
  readonly live: LiveKernel;
  readonly sockets: Set<WebSocket>;
}

/** The session that a notebook's editors share. */
interface Open extends Session {
  end: NodeJS.Timeout | undefined;
}

const sourceOf = (file: string): FileSource =>
  attempt(() => notebookSource(file, readNotebook(file))) ?? { path: file };

export class OpenNotebooks {
  readonly #open = new Map<string, Open>();
  /** Each app has its own session, so that its sliders change nothing in an editor. */
  readonly #apps = new Set<Session>();
  /** The id of the page behind each editor's socket. */
  readonly #pages = new WeakMap<WebSocket, string>();
  /** The pages whose work was discarded. Their remaining runs must not start a new recovery copy. */
  readonly #discarded = new Set<string>();
  readonly #upgrades = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });

  /** Returns the kernel of a file, which all its editors share. */
  of(file: string): LiveKernel {
    return this.#openOf(file).live;
  }

  /** Returns the ids of the editors that are connected to a file. */
  pagesOf(file: string): string[] {
    const sockets = [...(this.#open.get(file)?.sockets ?? [])];
    return sockets.flatMap((socket) => (socket.readyState === socket.OPEN && this.#pages.get(socket)) || []);
  }

  /** Moves a page's unsaved work to the backups, and returns its path there. */
  discard(file: string, page: string): string | undefined {
    const backup = new RecoveryCopies(file).discard(page);
    this.#discarded.add(page);
    return backup;
  }

  #openOf(file: string): Open {
    const found = this.#open.get(file);
    if (found !== undefined) return found;
    const sockets = new Set<WebSocket>();
    const broadcast = (event: NotebookEvent): void => {
      const isOrphaned = "by" in event && !this.pagesOf(open.file).includes(event.by ?? "");
      const text = JSON.stringify(isOrphaned ? { ...event, isOrphaned } : event);
      for (const socket of sockets) socket.send(text);
    };
    const live = new LiveKernel(sourceOf(file), broadcast, (page, ran, results) => {
      if (this.#discarded.has(page)) return;
      // If this fails, so does the page's own update of the copy, which tells the user.
      attempt(() => new RecoveryCopies(open.file).addRun(page, ran, results));
    });
    const open: Open = { file, live, sockets, end: undefined };
    this.#open.set(file, open);
    return open;
  }

  /**
   * Renames a notebook within its folder. Its kernel, recovery copies, and tabs follow it.
   *
   * @param name the new path as pages use it
   * @throws HttpError if the name is taken, or the file cannot be renamed
   */
  rename(from: string, to: string, name: string): void {
    if (from === to) return;
    // A tab can still save a notebook whose file was deleted.
    const former = this.#open.get(to);
    let isRenamed: boolean;
    try {
      isRenamed = !former?.sockets.size && renameIfFree(from, to);
    } catch (error) {
      throw new HttpError(400, `${name} cannot be written (${reasonOf(error)})`);
    }
    if (!isRenamed) throw new HttpError(409, `${name} is taken, so choose another name`);
    clearTimeout(former?.end);
    void former?.live.end();
    const open = this.#openOf(from);
    this.#open.delete(from);
    this.#open.set(to, open);
    attempt(() => new RecoveryCopies(from).moveTo(to));
    for (const session of [open, ...this.#apps].filter(({ file }) => file === from)) {
      session.file = to;
      for (const socket of session.sockets)
        socket.send(JSON.stringify({ renamed: name } satisfies NotebookEvent));
    }
  }

  /** Accepts the WebSocket of a page that has passed the access checks. */
  connect(file: string, isApp: boolean, request: IncomingMessage, stream: Duplex, head: Buffer): void {
    this.#upgrades.handleUpgrade(request, stream, head, (socket) => {
      const session = isApp ? this.#joinApp(file, socket) : this.#joinEditors(file, socket);
      socket.on("message", (text) => void this.#reply(session, socket, String(text)));
      // A dropped connection is normal, for example when a tab closes.
      socket.on("error", () => socket.terminate());
      // The kernel should be ready for the first cell. `start` has already reported any failure to the pages.
      session.live.start().catch(() => {});
    });
  }

  #joinEditors(file: string, socket: WebSocket): Session {
    const open = this.#openOf(file);
    clearTimeout(open.end);
    socket.on("close", () => {
      open.sockets.delete(socket);
      if (open.sockets.size === 0) this.#scheduleShutdown(open);
    });
    open.sockets.add(socket);
    return open;
  }

  #joinApp(file: string, socket: WebSocket): Session {
    const live = new LiveKernel(sourceOf(file), (event) => socket.send(JSON.stringify(event)));
    const app = { file, live, sockets: new Set([socket]) };
    this.#apps.add(app);
    // The app starts with saved outputs, whose input files this kernel has not read.
    const cells = attempt(() => readNotebook(file).cells) ?? [];
    const inputs = cells.flatMap((cell) => (cell.cell_type === "code" ? Object.keys(filesOf(cell)) : []));
    socket.send(JSON.stringify({ files: live.watchFiles(inputs) } satisfies NotebookEvent));
    socket.on("close", () => void live.end().then(() => this.#apps.delete(app)));
    return app;
  }

  async #reply(session: Session, socket: WebSocket, text: string): Promise<void> {
    let id = -1;
    try {
      const request = JSON.parse(text) as PageRequest;
      ({ id } = request);
      if (request.ask === "catchUp" && request.page !== undefined) this.#pages.set(socket, request.page);
      socket.send(JSON.stringify({ id, answer: (await handleRequest(session, request)) ?? null }));
    } catch (error) {
      socket.send(JSON.stringify({ id, error: messageOf(error) }));
    }
  }

  #scheduleShutdown(open: Open): void {
    clearTimeout(open.end);
    open.end = setTimeout(() => {
      if (open.live.isRunning) return this.#scheduleShutdown(open);
      this.#open.delete(open.file);
      void open.live.end();
    }, IDLE_TIMEOUT_MS).unref();
  }

  async end(): Promise<void> {
    const all = [...this.#open.values(), ...this.#apps];
    for (const { end } of this.#open.values()) clearTimeout(end);
    this.#open.clear();
    for (const { sockets } of all) for (const socket of sockets) socket.close();
    await Promise.all(all.map(({ live }) => live.end()));
    // Do not wait for pages that have not completed the close handshake.
    for (const { sockets } of all) for (const socket of sockets) socket.terminate();
  }
}

async function handleRequest({ file, live }: Session, request: PageRequest): Promise<unknown> {
  switch (request.ask) {
    case "run":
      if (!Array.isArray(request.cells)) throw new HttpError(400, OTHER_VERSION);
      return live.run(request);
    case "skip":
      return live.skip(request.cell);
    case "catchUp":
      return live.catchUp(request.since, request.inputs);
    case "stop":
      return live.stop();
    case "restart":
      return live.restart();
    case "complete":
    case "inspect":
      return live.introspect(`${request.ask}_request`, request.code, request.cursor, request.above);
    case "render":
      return textHtml(request, dirname(file));
  }
}
