/**
 * The workbench's HTTP server. It serves the pages and the notebooks of one folder, manages their kernels,
 * and listens on the loopback interface only.
 *
 * `guard.ts` authorizes every request, and `folder.ts` validates every path.
 */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, dirname, extname, join } from "node:path";
import type { Duplex } from "node:stream";
import { plotlyFile } from "../../charts/export/plotly-file.ts";
import { DataError, DomainError, messageOf, UsageError } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { FileSaver } from "../../files/output-folder.ts";
import { attempt } from "../../files/written-files.ts";
import { notebookSource, readNotebook } from "../../notebook/notebook-file.ts";
import { withFiles } from "../../notebook/out-of-date.ts";
import { provenance } from "../../notebook/report/provenance.ts";
import { notebookReport } from "../../notebook/report/report.ts";
import { runYielding } from "../../runs/yielding.ts";
import { appBody } from "../app/app-page.ts";
import { manualFiles } from "../manual/manual.ts";
import type { ExploredStudy, OpenedNotebook, WrittenNotebook } from "../messages.ts";
import type { Pages } from "../site/pages.ts";
import { LIST_SCRIPT, systemScripts } from "../site/system-scripts.ts";
import { chartPdf } from "./chart-pdf.ts";
import { Folder, notebookFileName } from "./folder.ts";
import { Guard, securityHeaders } from "./guard.ts";
import { HttpError } from "./http-error.ts";
import { serverTime } from "./live-kernel.ts";
import { isShipped, listNotebooks, shippedNotebook } from "./notebook-list.ts";
import { readBased, saveNotebook } from "./notebook-store.ts";
import { formulasStyle, headOf, notebookOf, viewOf } from "./notebook-view.ts";
import { OpenNotebooks } from "./open-notebooks.ts";
import { RecoveryCopies } from "./recovery-copies.ts";

export interface LabOptions {
  /** The folder in which notebooks are listed and saved. */
  readonly folder: string;
  /**
   * The TCP port, or 0 for any free port. The default is derived from the folder's path, so that the
   * browser's local storage for this folder survives a restart.
   */
  readonly port?: number;
  /** The path of the page to open first. Defaults to Home. */
  readonly first?: string;
  /** Returns the stylesheets and the asset of the given name, if there is one. It may return other assets too. */
  readonly pages: (name: string) => Promise<Pages>;
}

export interface Lab {
  /** The login URL, which contains the access token. */
  readonly address: string;
  close(): Promise<void>;
}

/** The maximum size of a request body. A save contains all outputs, and must fit into one string. */
const MAX_BODY_BYTES = 500_000_000;

/**
 * Starts the workbench.
 *
 * @throws DataError if the folder is not readable, or if an explicitly requested port is in use
 */
export async function startLab(options: LabOptions): Promise<Lab> {
  const folder = new Folder(options.folder);
  const server = createServer();
  // A browser may drop a connection at any time, even while the server is rejecting that connection. Without
  // this listener, the socket error would crash the server.
  server.on("connection", (socket) => socket.on("error", () => socket.destroy()));
  const port = await (options.port === undefined
    ? listen(server, portOf(folder)).catch(() => listen(server, 0))
    : listen(server, options.port));
  // Ignore failures to accept a connection, such as too many open files. The browser retries.
  server.on("error", () => {});
  const guard = new Guard(port);
  const notebooks = new OpenNotebooks();
  const routes = new Routes(folder, notebooks, options.pages);
  server.on("request", (request: IncomingMessage, response: ServerResponse) => {
    serve(guard, routes, options.first ?? "/", request, response).catch((error: unknown) =>
      sendError(request, response, error),
    );
  });
  server.on("upgrade", (request: IncomingMessage, stream: Duplex, head: Buffer) => {
    try {
      guard.checkSource(request);
      guard.checkToken(request);
      const url = new URL(request.url ?? "/", "http://lab");
      const isApp = url.pathname === "/api/live-app";
      if (!isApp && url.pathname !== "/api/live") throw new HttpError(404, "no such page");
      notebooks.connect(notebookIn(folder, url.searchParams.get("path")), isApp, request, stream, head);
    } catch (error) {
      stream.end(`HTTP/1.1 ${statusOf(error)} Refused\r\nConnection: close\r\n\r\n`);
    }
  });
  return {
    address: guard.address,
    close: async () => {
      server.close();
      await notebooks.end();
      server.closeAllConnections();
    },
  };
}

/**
 * Derives a port from the folder's path. The range is above common service ports and below the ephemeral
 * ports.
 */
function portOf({ root }: Folder): number {
  return 20_000 + (createHash("sha256").update(root).digest().readUInt32BE(0) % 12_000);
}

async function listen(server: Server, port: number): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    server.once("error", ({ code }: NodeJS.ErrnoException) => {
      const reason = code === "EADDRINUSE" ? "already in use" : code;
      reject(
        new DataError(
          `lab: --port must be a free port, got ${port} (${reason}); use 0 to pick any free port`,
        ),
      );
    });
    server.listen(port, "127.0.0.1", resolve);
  });
  return (server.address() as AddressInfo).port;
}

/**
 * Returns the absolute path of an existing notebook.
 *
 * @throws HttpError if the path is invalid or the notebook does not exist
 */
function notebookIn(folder: Folder, path: string | null): string {
  const file = folder.file(path, ".ipynb");
  if (!existsSync(file)) throw new HttpError(404, `There is no notebook ${path} in ${folder.root}.`);
  return file;
}

async function serve(
  guard: Guard,
  routes: Routes,
  first: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  guard.checkSource(request);
  const url = new URL(request.url ?? "/", "http://lab");
  const headers = securityHeaders(request.headers.host ?? "");
  if (guard.isLogin(url)) {
    // Use a meta refresh instead of an HTTP redirect, so that the browser sends the SameSite cookie even if
    // the link was clicked on another site.
    const page = `<!doctype html><meta http-equiv="refresh" content="0;url=${escapeHtml(first)}"><title>Protolab</title>`;
    const more = { "content-type": "text/html; charset=utf-8", "set-cookie": guard.setCookie };
    response.writeHead(200, { ...headers, ...more }).end(page);
    return;
  }
  guard.checkToken(request);
  const { type, content, policy } = await routes.handle(request, url);
  const own = policy === undefined ? {} : { "content-security-policy": policy };
  response.writeHead(200, { ...headers, ...own, "content-type": type }).end(content);
}

const statusOf = (error: unknown): number => {
  if (error instanceof HttpError) return error.status;
  return [DataError, DomainError, UsageError].some((kind) => error instanceof kind) ? 400 : 500;
};

function sendError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  const message = messageOf(error);
  const wantsPage = request.headers.accept?.includes("text/html") ?? false;
  const type = wantsPage ? "text/plain; charset=utf-8" : "application/json";
  const headers = { ...securityHeaders(request.headers.host ?? ""), "content-type": type };
  if (response.headersSent) response.destroy();
  else
    response
      .writeHead(statusOf(error), headers)
      .end(wantsPage ? message : JSON.stringify({ error: message }));
}

interface Reply {
  readonly type: string;
  readonly content: string;
  /** A Content Security Policy that replaces the default one. */
  readonly policy?: string;
}

const json = (value: unknown): Reply => ({ type: "application/json", content: JSON.stringify(value) });
const TYPES = {
  js: "text/javascript",
  css: "text/css",
  json: "application/json",
  html: "text/html",
} as const;
const PAGES: Readonly<Record<string, string>> = {
  "/": "home",
  "/explore": "explore",
  "/notebook": "notebook",
};

const shell = (name: string, body = ""): Reply => ({
  type: "text/html; charset=utf-8",
  content: `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Protolab</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/lab.css">
${["notebook", "app"].includes(name) ? '<link rel="stylesheet" href="/formulas.css">\n' : ""}<script type="module" src="/${name}.js"></script>
</head>
<body><noscript>The workbench requires JavaScript.</noscript>${body}</body>
</html>
`,
});

/** Reports need inline scripts to draw charts, so they are sandboxed, without cookies or network access. */
const REPORT_POLICY = [
  "sandbox allow-scripts allow-downloads",
  "default-src 'none'",
  "script-src 'unsafe-inline'",
  "style-src 'unsafe-inline'",
  "img-src data: blob:",
  "font-src data:",
  "frame-ancestors 'none'",
].join("; ");

class Routes {
  readonly #folder: Folder;
  readonly #notebooks: OpenNotebooks;
  readonly #pages: LabOptions["pages"];

  constructor(folder: Folder, notebooks: OpenNotebooks, pages: LabOptions["pages"]) {
    this.#folder = folder;
    this.#notebooks = notebooks;
    this.#pages = pages;
  }

  async handle(request: IncomingMessage, url: URL): Promise<Reply> {
    const path = url.searchParams.get("path");
    const page = url.searchParams.get("page");
    const { pathname } = url;
    switch (`${request.method} ${pathname}`) {
      case "GET /api/notebooks":
        return json({ notebooks: await runYielding(listNotebooks(this.#folder)) });
      case "GET /api/notebook":
        return json(this.#open(path, page));
      case "PUT /api/notebook":
        return json(this.#save(path, page, await bodyOf(request)));
      case "GET /api/recovery": {
        const connected = this.#notebooks.pagesOf(this.#folder.file(path, ".ipynb"));
        return json({ copies: this.#copies(path).list(), connected });
      }
      case "PUT /api/recovery": {
        const written = (await bodyOf(request)) as WrittenNotebook;
        this.#copies(path).write(page ?? "", { notebook: notebookOf(written), seen: written.seen ?? "" });
        return json({});
      }
      case "DELETE /api/recovery":
        return json({ backup: this.#notebooks.discard(this.#folder.file(path, ".ipynb"), page ?? "") });
      case "POST /api/explored":
        return json(await this.#explored(await bodyOf(request)));
      case "POST /api/rename":
        return json(this.#rename(path, await bodyOf(request)));
      case "POST /api/new":
        return json(await this.#create(await bodyOf(request)));
      case "GET /plotly.js":
        return { type: TYPES.js, content: plotlyFile("plotly-strict.min.js") };
      case "POST /api/pdf":
        return json(await chartPdf(await bodyOf(request)));
      case "POST /api/copy":
        return json(this.#copy(await bodyOf(request)));
      case "POST /api/report":
        return json(this.#report(path));
      case "GET /report":
        return { type: "text/html; charset=utf-8", content: this.#page(path), policy: REPORT_POLICY };
      case "GET /app":
        return shell("app", this.#app(path));
      case "GET /formulas.css":
        return { type: TYPES.css, content: formulasStyle() };
    }
    if (request.method === "GET" && pathname.startsWith("/manual/")) return this.#manual(pathname);
    if (request.method === "GET" && Object.hasOwn(PAGES, pathname)) return shell(PAGES[pathname]);
    const name = pathname.slice(1);
    const isOfSystem = name.startsWith("systems/");
    const source = isOfSystem && name !== LIST_SCRIPT ? "systems.json" : name;
    const assets = request.method === "GET" ? await this.#pages(source) : {};
    const pages = isOfSystem && "systems.json" in assets ? systemScripts(assets) : assets;
    if (!Object.hasOwn(pages, name)) throw new HttpError(404, "no such page");
    return { type: TYPES[extname(name).slice(1) as keyof typeof TYPES], content: pages[name] };
  }

  async #manual(pathname: string): Promise<Reply> {
    const name = pathname.slice("/manual/".length) || "index.html";
    const render = manualFiles(await this.#pages("manual.js"), { home: "", explore: "explore" }).get(name);
    if (render === undefined) throw new HttpError(404, "no such page");
    return {
      type: `${TYPES[extname(name).slice(1) as keyof typeof TYPES]}; charset=utf-8`,
      content: render(),
    };
  }

  #copies(path: string | null): RecoveryCopies {
    return new RecoveryCopies(this.#folder.file(path, ".ipynb"));
  }

  /** Returns a page's recovery copy, or the notebook's file if the page has none. */
  #open(path: string | null, page: string | null): OpenedNotebook {
    const file = this.#folder.file(path, ".ipynb");
    const copy = page === null ? undefined : attempt(() => this.#copies(path).read(page));
    const { notebook, seen } = copy ?? readBased(notebookIn(this.#folder, path));
    const cells = viewOf(notebook, dirname(file));
    const inputs = new Set(cells.flatMap(({ result }) => Object.keys(result?.files ?? {})));
    const files = this.#notebooks.of(file).watchFiles([...inputs]);
    const head = headOf(notebook);
    const isCopy = copy !== undefined;
    return { seen, head, cells, files, isShipped: isShipped(file), isCopy, at: serverTime() };
  }

  /** Renders a saved notebook as an app. */
  #app(path: string | null): string {
    const file = notebookIn(this.#folder, path);
    const notebook = new RecoveryCopies(file).withWrites(readNotebook(file));
    const name = this.#folder.nameOf(file);
    const edit = `<a href="/notebook?path=${encodeURIComponent(name)}">Edit ${escapeHtml(name)}</a>`;
    const head = `<header class="top"><a class="name" href="/">Protolab</a><nav aria-label="Pages">${edit}</nav></header>`;
    return `${head}${appBody(notebook, dirname(file), { command: "" })}`;
  }

  #save(path: string | null, page: string | null, body: unknown): object {
    const written = body as WrittenNotebook;
    const notebook = notebookOf(written);
    const saved = saveNotebook(this.#folder.file(path, ".ipynb"), notebook, written.seen);
    if (page !== null) attempt(() => this.#copies(path).drop(page));
    return { ...saved, head: headOf(notebook) };
  }

  #rename(path: string | null, body: unknown): object {
    const from = notebookIn(this.#folder, path);
    const to = join(dirname(from), notebookFileName((body as { readonly name?: unknown } | null)?.name));
    this.#notebooks.rename(from, to, this.#folder.nameOf(to));
    return { path: this.#folder.nameOf(to) };
  }

  /** Saves a state of Explore as a new notebook in the folder. */
  async #explored(body: unknown): Promise<object> {
    // Import these lazily, because they load all protocols and models.
    const { readState } = await import("../explore/table.ts");
    const { exploredNotebook } = await import("../explore/explored-notebook.ts");
    const { state, rates, crash = null } = body as ExploredStudy;
    const explored = readState(state);
    const arePositive = (numbers: readonly unknown[]): boolean =>
      numbers.length > 0 && numbers.every((value) => Number.isFinite(value) && Number(value) > 0);
    if (!Array.isArray(rates) || !arePositive(rates))
      throw new HttpError(400, "rates must be positive numbers");
    if (crash !== null && !arePositive([crash.seconds, crash.rate, crash.lasts, crash.retry ?? 1]))
      throw new HttpError(400, "crash times and rates must be positive numbers");
    return { path: this.#folder.add(explored.system.id, exploredNotebook(explored, rates, crash)) };
  }

  /** Creates a notebook with a first sweep, or a blank one. */
  async #create(body: unknown): Promise<object> {
    const { emptyNotebook, sweepNotebook } = await import("../explore/explored-notebook.ts");
    const { isBlank = false } = (body ?? {}) as { readonly isBlank?: boolean };
    return { path: this.#folder.add("untitled", isBlank ? emptyNotebook() : sweepNotebook()) };
  }

  /** Copies a shipped notebook into the folder, unless an unchanged copy is there. */
  #copy(body: unknown): object {
    const { path } = body as { readonly path: string };
    const shipped = shippedNotebook(path);
    if (shipped === undefined) throw new HttpError(404, `Protolab does not include a notebook named ${path}`);
    const notebook = readNotebook(shipped);
    // The recorded input files belong to Protolab's own folder. Here, they would count as deleted.
    const cells = notebook.cells.map((cell) => (cell.cell_type === "code" ? withFiles(cell, {}) : cell));
    return { path: this.#folder.add(basename(path, ".ipynb"), { ...notebook, cells }, { reuses: true }) };
  }

  /** Writes an HTML report of the notebook as it was last saved. */
  #report(path: string | null): object {
    const file = this.#folder.file(path, ".ipynb");
    const notebook = readNotebook(file);
    const name = join("report", `${basename(file, ".ipynb")}.html`);
    const page = notebookReport(notebook, {
      folder: dirname(file),
      provenance: provenance({ path: file, notebook }),
    });
    const saver = new FileSaver({ source: notebookSource(file, notebook) });
    const backup = saver.write(this.#folder.file(name, ".html"), page);
    return { path: name.replaceAll("\\", "/"), backup: backup && this.#folder.nameOf(backup) };
  }

  #page(path: string | null): string {
    const file = this.#folder.file(path, ".html");
    if (!this.#folder.nameOf(file).startsWith("report/") || !existsSync(file))
      throw new HttpError(404, `report ${path} does not exist`);
    return readFileSync(file, "utf8");
  }
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > MAX_BODY_BYTES) throw new HttpError(413, "the request is too large");
    parts.push(part);
  }
  try {
    return JSON.parse(Buffer.concat(parts).toString("utf8"));
  } catch {
    throw new HttpError(400, "the request must be JSON");
  }
}
