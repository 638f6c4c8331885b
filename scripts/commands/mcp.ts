/**
 * `protolab mcp`: serves commands as Model Context Protocol tools over standard input and output.
 *
 * Each tool runs one command line and returns its output, followed by the command that repeats it. Every
 * argument passes through `mcp-gate.ts` first. The server saves results only in the folder that the user names.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import type { Server } from "@modelcontextprotocol/sdk/server/index.js";
import type { Transport } from "@modelcontextprotocol/sdk/shared/transport.js";
import type { CallToolResult } from "@modelcontextprotocol/sdk/types.js";
import { DataError, show, unknownName } from "../../lib/core/errors.ts";
import { lastingPath } from "../../lib/notebook/kernel-spec.ts";
import { protolabVersion } from "../../lib/study/version.ts";
import { runCli } from "../cli.ts";
import {
  type AllowedFiles,
  type Argument,
  type Arguments,
  admit,
  loadAllowed,
  schemaOf,
} from "./mcp-gate.ts";
import { TOOLS, type Tool } from "./mcp-tools.ts";
import { PROGRAM } from "./program-path.ts";
import { withOnlyFiles } from "./protocol-argument.ts";
import { recordingTerminal } from "./recording-terminal.ts";
import type { Terminal } from "./terminal.ts";

export interface McpFlags {
  readonly folder?: string;
  readonly allow: readonly string[];
  readonly printConfig?: boolean;
}

/** The permissions that the user granted at startup. */
interface Permissions {
  /** Folder in which results may be saved. */
  readonly folder?: string | undefined;
  readonly files?: AllowedFiles;
}

interface Sdk {
  readonly Server: typeof Server;
  readonly StdioServerTransport: new () => Transport;
  readonly types: typeof import("@modelcontextprotocol/sdk/types.js");
}

function loadSdk(): Sdk {
  const require = createRequire(import.meta.url);
  try {
    return {
      ...require("@modelcontextprotocol/sdk/server/index.js"),
      ...require("@modelcontextprotocol/sdk/server/stdio.js"),
      types: require("@modelcontextprotocol/sdk/types.js"),
    };
  } catch (error) {
    if (!String((error as { readonly code?: string }).code).includes("NOT_FOUND")) throw error;
    throw new DataError("mcp: needs one package more: npm install @modelcontextprotocol/sdk");
  }
}

/** Quotes a word for a POSIX shell. */
const quoted = (word: string): string =>
  /^[\w./:=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** An assistant may run a suggested command in any folder, where npx would install an unrelated package. */
const LAUNCHER = `node ${quoted(PROGRAM)}`;

const SAVE_AS: Argument = {
  kind: "text",
  description: "also save the answer under this name in the user's folder: servers-for-black-friday",
};

/** Adds the `save_as` argument to a tool if the user named a folder. */
const withSaving = (tool: Tool, folder: string | undefined): Tool =>
  folder === undefined ? tool : { ...tool, properties: { ...tool.properties, save_as: SAVE_AS } };

/** Validates the name of a saved result. It must not contain a path. */
function fileName(tool: string, name: unknown): string {
  if (typeof name === "string" && /^\w[\w-]{0,99}$/.test(name)) return name;
  throw new DataError(`${tool}: save_as must be a name of letters, digits, - and _, got ${show(name)}`);
}

/** Writes a new file and returns its path. Appends a number to the name if the name is taken. */
function save(folder: string, name: string, text: string): string {
  for (let number = 1; ; number++) {
    const path = join(folder, `${name}${number === 1 ? "" : `-${number}`}.txt`);
    try {
      writeFileSync(path, `${text}\n`, { flag: "wx" });
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

async function callTool(
  name: string,
  untrusted: Arguments,
  signal: AbortSignal,
  { folder, files = new Map() }: Permissions,
): Promise<CallToolResult> {
  const result = (text: string, isError: boolean): CallToolResult => ({
    content: [{ type: "text", text }],
    isError,
  });
  try {
    if (!Object.hasOwn(TOOLS, name)) throw unknownName("mcp", "tool", name, Object.keys(TOOLS));
    const given = admit(name, withSaving(TOOLS[name], folder), untrusted, files);
    const file = given["save_as"] === undefined ? undefined : fileName(name, given["save_as"]);
    const words = TOOLS[name].words(given);
    const terminal = { ...recordingTerminal(), signal };
    const code = await withOnlyFiles([...files.values()], () => runCli(words, terminal));
    const [out, err] = [terminal.written.out, terminal.written.err].map((text) =>
      text.trim().replaceAll("npx protolab", () => LAUNCHER),
    );
    if (code !== 0 && out === "") return result(err, true);
    const text = `${out}\n\nRepeat: ${LAUNCHER} ${words.map(quoted).join(" ")}`;
    if (folder === undefined || file === undefined) return result(text, false);
    return result(`${text}\nSaved: ${save(folder, file, text)}`, false);
  } catch (error) {
    return result((error as Error).message, true);
  }
}

/** Creates a server with all tools. The caller connects it to a transport. */
export function mcpServer(signal: AbortSignal, permissions: Permissions = {}, sdk: Sdk = loadSdk()): Server {
  const { folder, files = new Map() } = permissions;
  const { CallToolRequestSchema, ListToolsRequestSchema } = sdk.types;
  const about = { name: "protolab", version: protolabVersion() };
  const server = new sdk.Server(about, { capabilities: { tools: {} } });
  server.setRequestHandler(ListToolsRequestSchema, async () => ({
    tools: Object.entries(TOOLS).map(([name, tool]) => ({
      name,
      description: tool.description,
      annotations: { readOnlyHint: folder === undefined, destructiveHint: false },
      inputSchema: schemaOf(withSaving(tool, folder), files),
    })),
  }));
  server.setRequestHandler(CallToolRequestSchema, ({ params }) =>
    callTool(params.name, params.arguments ?? {}, signal, permissions),
  );
  return server;
}

/** Builds a client configuration. Paths are absolute because clients start servers in any folder. */
function clientConfig(folder: string | undefined, files: AllowedFiles): object {
  const args = [
    ...[PROGRAM, "mcp"],
    ...(folder === undefined ? [] : ["--folder", folder]),
    ...[...files.values()].flatMap((path) => ["--allow", path]),
  ];
  return { mcpServers: { protolab: { command: lastingPath(process.execPath), args } } };
}

/** Serves until the assistant closes the connection, or prints the client configuration. */
export async function mcp(terminal: Terminal, flags: McpFlags): Promise<number> {
  const sdk = loadSdk();
  const folder = flags.folder === undefined ? undefined : resolve(flags.folder);
  const files = await loadAllowed(flags.allow);
  if (flags.printConfig) {
    terminal.out(`${JSON.stringify(clientConfig(folder, files), null, 2)}\n`);
    return 0;
  }
  if (folder !== undefined) mkdirSync(folder, { recursive: true });
  const server = mcpServer(terminal.signal, { folder, files }, sdk);
  const ended = new Promise<void>((end) => {
    server.onclose = end;
    process.stdin.once("end", end);
    terminal.signal.addEventListener("abort", () => end(), { once: true });
  });
  await server.connect(new sdk.StdioServerTransport());
  await ended;
  await server.close();
  return 0;
}
