/**
 * The workbench's HTTP server. It serves the pages and the notebooks of one folder, manages their kernels,
 * and listens on the loopback interface only.
 *
 * `guard.ts` authorizes every request, and `folder.ts` validates every path.
 */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, dirname, join } from "node:path";
import type { Duplex } from "node:stream";
import { getRequestListener, type HttpBindings } from "@hono/node-server";
import { type Context, Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import type { ContentfulStatusCode } from "hono/utils/http-status";
import { getMimeType } from "hono/utils/mime";
import { plotlyFile } from "../../charts/export/plotly-file.ts";
import { DataError, DomainError, UsageError } from "../../core/errors.ts";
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
  const app = guardedApp(guard, options.first ?? "/");
  new Routes(folder, notebooks, options.pages).addTo(app);
  server.on("request", getRequestListener(app.fetch));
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

type App = Hono<{ Bindings: HttpBindings }>;

const HOW_TO_ENTER = `This link leads to a Protolab workbench, which admits only browsers on its own computer.

If you started the workbench: open the address with "?token=" from its terminal in this browser once, and then open this link again.
If someone sent you the link: run "npx protolab lab", open the address that it prints, and then add this link's part from "/explore" on.
To share pages that anyone can open, run "npx protolab site FOLDER".`;

/** Returns an app that logs users in, rejects all other strangers, and reports errors. */
function guardedApp(guard: Guard, first: string): App {
  const app: App = new Hono();
  app.use(async (c, next) => {
    for (const [name, value] of Object.entries(securityHeaders(c.req.header("host") ?? "")))
      c.header(name, value);
    guard.checkSource(c.env.incoming);
    if (guard.isLogin(new URL(c.req.url))) {
      // Use a meta refresh instead of an HTTP redirect, so that the browser sends the SameSite cookie even if
      // the link was clicked on another site.
      const page = `<!doctype html><meta http-equiv="refresh" content="0;url=${escapeHtml(first)}"><title>Protolab</title>`;
      return c.html(page, 200, { "set-cookie": guard.setCookie });
    }
    guard.checkToken(c.env.incoming);
    return next();
  });
  app.use(bodyLimit({ maxSize: MAX_BODY_BYTES, onError: () => reject(413, "the request is too large") }));
  app.notFound(() => reject(404, "no such page"));
  return app.onError((error, c) => {
    c.status(statusOf(error) as ContentfulStatusCode);
    if (!c.req.header("accept")?.includes("text/html")) return c.json({ error: error.message });
    return c.text(statusOf(error) === 401 ? `${error.message}\n\n${HOW_TO_ENTER}` : error.message);
  });
}

function reject(status: number, message: string): never {
  throw new HttpError(status, message);
}

const bodyOf = (c: Context): Promise<unknown> =>
  c.req.json().catch(() => reject(400, "the request must be JSON"));
const pathOf = (c: Context): string | null => c.req.query("path") ?? null;
const pageOf = (c: Context): string | null => c.req.query("page") ?? null;
const asFile = (c: Context, name: string, content: string): Response =>
  c.body(content, 200, { "content-type": getMimeType(name) ?? "text/plain" });

const statusOf = (error: unknown): number => {
  if (error instanceof HttpError) return error.status;
  return [DataError, DomainError, UsageError].some((kind) => error instanceof kind) ? 400 : 500;
};

const shell = (name: string, body = ""): string => `<!doctype html>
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
`;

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

  addTo(app: App): void {
    const fileOf = (c: Context): string => this.#folder.file(pathOf(c), ".ipynb");
    app.get("/api/notebooks", async (c) =>
      c.json({ notebooks: await runYielding(listNotebooks(this.#folder)) }),
    );
    app.get("/api/notebook", (c) => c.json(this.#open(pathOf(c), pageOf(c))));
    app.put("/api/notebook", async (c) => c.json(this.#save(pathOf(c), pageOf(c), await bodyOf(c))));
    app.get("/api/recovery", (c) =>
      c.json({ copies: this.#copies(pathOf(c)).list(), connected: this.#notebooks.pagesOf(fileOf(c)) }),
    );
    app.put("/api/recovery", async (c) => {
      const written = (await bodyOf(c)) as WrittenNotebook;
      this.#copies(pathOf(c)).write(pageOf(c) ?? "", {
        notebook: notebookOf(written),
        seen: written.seen ?? "",
      });
      return c.json({});
    });
    app.delete("/api/recovery", (c) =>
      c.json({ backup: this.#notebooks.discard(fileOf(c), pageOf(c) ?? "") }),
    );
    app.post("/api/explored", async (c) => c.json(await this.#explored(await bodyOf(c))));
    app.post("/api/rename", async (c) => c.json(this.#rename(pathOf(c), await bodyOf(c))));
    app.post("/api/new", async (c) => c.json(await this.#create(await bodyOf(c))));
    app.post("/api/pdf", async (c) => c.json(await chartPdf(await bodyOf(c))));
    app.post("/api/copy", async (c) => c.json(this.#copy(await bodyOf(c))));
    app.post("/api/report", (c) => c.json(this.#report(pathOf(c))));
    app.get("/report", (c) =>
      c.html(this.#page(pathOf(c)), 200, { "content-security-policy": REPORT_POLICY }),
    );
    app.get("/", (c) => c.html(shell("home")));
    app.get("/explore", (c) => c.html(shell("explore")));
    app.get("/notebook", (c) => c.html(shell("notebook")));
    app.get("/app", (c) => c.html(shell("app", this.#app(pathOf(c)))));
    app.get("/plotly.js", (c) => asFile(c, c.req.path, plotlyFile("plotly-strict.min.js")));
    app.get("/formulas.css", (c) => asFile(c, c.req.path, formulasStyle()));
    app.get("/manual/*", async (c) => {
      const name = c.req.path.slice("/manual/".length) || "index.html";
      const render = manualFiles(await this.#pages("manual.js"), {
        home: "",
        explore: "explore",
        isWorkbench: true,
      }).get(name);
      return render === undefined || c.req.path === "/manual" ? c.notFound() : asFile(c, name, render());
    });
    app.get("*", async (c) => {
      const name = c.req.path.slice(1);
      const isOfSystem = name.startsWith("systems/");
      const assets = await this.#pages(isOfSystem && name !== LIST_SCRIPT ? "systems.json" : name);
      const pages = isOfSystem && "systems.json" in assets ? systemScripts(assets) : assets;
      return Object.hasOwn(pages, name) ? asFile(c, name, pages[name]) : c.notFound();
    });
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
    const { state, rates, crash = null, others = [] } = body as ExploredStudy;
    const explored = readState(state);
    const arePositive = (numbers: readonly unknown[]): boolean =>
      numbers.length > 0 && numbers.every((value) => Number.isFinite(value) && Number(value) > 0);
    if (
      !Array.isArray(others) ||
      ![rates, ...others].every((line) => Array.isArray(line) && arePositive(line))
    )
      throw new HttpError(400, "rates must be positive numbers");
    if (crash !== null && !arePositive([crash.seconds, crash.rate, crash.lasts, crash.retry ?? 1]))
      throw new HttpError(400, "crash times and rates must be positive numbers");
    return { path: this.#folder.add(explored.system.id, exploredNotebook(explored, rates, crash, others)) };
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
