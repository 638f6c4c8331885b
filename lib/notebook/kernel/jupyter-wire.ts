/**
 * The Jupyter wire format, shared by the kernel and the headless client.
 *
 * A message is a list of frames: routing identities, a delimiter, an HMAC-SHA-256 signature, and four JSON
 * documents (header, parent header, metadata, and content). Source: Jupyter messaging specification 5.3, "The
 * wire protocol".
 */
import { createHmac, randomUUID, timingSafeEqual } from "node:crypto";

/** The contents of the connection file, which the client writes before it starts a kernel. */
export interface KernelConnection {
  readonly transport: "tcp" | "ipc";
  /** An IP address or, for `ipc`, the path prefix of the sockets. */
  readonly ip: string;
  readonly shell_port: number;
  readonly iopub_port: number;
  readonly stdin_port: number;
  readonly control_port: number;
  readonly hb_port: number;
  readonly key: string;
  readonly signature_scheme: "hmac-sha256";
  readonly kernel_name?: string;
}

/** A kernel channel, named as in the connection file's `*_port` fields. */
export type Channel = "shell" | "iopub" | "stdin" | "control" | "hb";

/** Returns a channel's ZeroMQ endpoint. */
export function channelAddress(connection: KernelConnection, channel: Channel): string {
  const { transport, ip } = connection;
  return `${transport}://${ip}${transport === "ipc" ? "-" : ":"}${connection[`${channel}_port`]}`;
}

export interface WireHeader {
  readonly msg_id: string;
  readonly msg_type: string;
  readonly session: string;
  readonly username: string;
  readonly date: string;
  readonly version: string;
}

/**
 * A message's content. Its shape depends on the message type, so each reader validates the fields it uses.
 */
export type WireContent = Readonly<Record<string, unknown>>;

export interface WireMessage {
  readonly identities: readonly Buffer[];
  readonly header: WireHeader;
  /** Header of the request that caused this message, or empty if there is none. */
  readonly parent: Partial<WireHeader>;
  readonly content: WireContent;
  /** Notebook frontends put the `cellId` here. */
  readonly metadata?: WireContent;
}

const DELIMITER = "<IDS|MSG>";
const PROTOCOL_VERSION = "5.3";

/** Creates the header for a new message. */
export function wireHeader(type: string, session: string): WireHeader {
  return {
    msg_id: randomUUID(),
    msg_type: type,
    session,
    username: "protolab",
    date: new Date().toISOString(),
    version: PROTOCOL_VERSION,
  };
}

function sign(key: string, frames: readonly (string | Buffer)[]): string {
  const mac = createHmac("sha256", key);
  for (const frame of frames) mac.update(frame);
  return mac.digest("hex");
}

/** Serializes and signs a message. */
export function packMessage(key: string, message: WireMessage): (string | Buffer)[] {
  const body = [message.header, message.parent, message.metadata ?? {}, message.content].map((part) =>
    JSON.stringify(part),
  );
  return [...message.identities, DELIMITER, key === "" ? "" : sign(key, body), ...body];
}

/**
 * Verifies and parses a message.
 *
 * @throws Error if the delimiter or a frame is missing, or the signature is invalid
 */
export function unpackMessage(key: string, frames: readonly Buffer[]): WireMessage {
  const at = frames.findIndex((frame) => frame.toString("latin1") === DELIMITER);
  if (at < 0 || frames.length < at + 6) throw new Error("jupyter message: frames are missing");
  const body = frames.slice(at + 2, at + 6);
  if (key !== "") {
    const given = frames[at + 1]!;
    const own = Buffer.from(sign(key, body));
    if (given.length !== own.length || !timingSafeEqual(given, own))
      throw new Error("jupyter message: the signature is not valid");
  }
  const [header, parent, metadata, content] = body.map(
    (frame) => JSON.parse(frame.toString("utf8")) as unknown,
  );
  return {
    identities: frames.slice(0, at),
    header: header as WireHeader,
    parent: parent as Partial<WireHeader>,
    content: content as WireContent,
    metadata: metadata as WireContent,
  };
}
