/**
 * Access control for the workbench server. Only the workbench's own pages may send requests, and only from a
 * browser that has opened the login URL that the server printed.
 *
 * Any web page and any user on this machine can reach a local server, so there are three checks:
 * - The `Host` header blocks DNS rebinding.
 * - The `Origin` header blocks requests from other pages.
 * - The token blocks anyone who has not seen the login URL.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { HttpError } from "./http-error.ts";

export class Guard {
  readonly #token = randomBytes(24).toString("base64url");
  readonly #port: number;

  constructor(port: number) {
    this.#port = port;
  }

  /** The login URL, which contains the token. */
  get address(): string {
    return `http://127.0.0.1:${this.#port}/?token=${this.#token}`;
  }

  /** The cookie name. It includes the port, because browsers share cookies across the ports of a host. */
  get #cookie(): string {
    return `protolab-${this.#port}`;
  }

  /** The `Set-Cookie` value that stores the token, so that later URLs need not contain it. */
  get setCookie(): string {
    return `${this.#cookie}=${this.#token}; HttpOnly; SameSite=Strict; Path=/`;
  }

  /**
   * Returns true if the URL contains the valid token, and false if it contains no token.
   *
   * @throws HttpError if the token is wrong
   */
  isLogin(url: URL): boolean {
    const given = url.searchParams.get("token");
    if (given === null) return false;
    if (!this.#isToken(given))
      throw new HttpError(
        401,
        "this token is invalid or has expired; open the URL that `protolab lab` printed",
      );
    return true;
  }

  /**
   * Rejects requests with a foreign `Host` or `Origin`. Only plain GET and HEAD requests may omit `Origin`.
   */
  checkSource({ headers, method }: IncomingMessage): void {
    const { host, origin } = headers;
    const names = [`127.0.0.1:${this.#port}`, `localhost:${this.#port}`];
    if (!names.includes(host ?? "")) throw new HttpError(403, `Host must be ${names[0]}`);
    const isReadOnly = (method === "GET" || method === "HEAD") && headers.upgrade === undefined;
    if (origin === undefined ? !isReadOnly : origin !== `http://${host}`)
      throw new HttpError(403, "Origin must be a page of this workbench");
  }

  /** Rejects requests without a valid token cookie. */
  checkToken({ headers }: IncomingMessage): void {
    const cookies = (headers.cookie ?? "").split(/;\s*/);
    const mine = cookies.find((cookie) => cookie.startsWith(`${this.#cookie}=`));
    if (mine === undefined || !this.#isToken(mine.slice(this.#cookie.length + 1)))
      throw new HttpError(401, "access denied; open the URL that `protolab lab` printed");
  }

  #isToken(given: string): boolean {
    const a = Buffer.from(given);
    const b = Buffer.from(this.#token);
    return a.length === b.length && timingSafeEqual(a, b);
  }
}

/**
 * Returns the security headers for all responses. Pages may run only their own scripts, cannot load from
 * other origins, and cannot be framed.
 */
export function securityHeaders(host: string): Readonly<Record<string, string>> {
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    "worker-src 'self'",
    // KaTeX positions the parts of a formula with inline styles.
    "style-src 'self' 'unsafe-inline'",
    "img-src data: blob:",
    "font-src data:",
    `connect-src 'self' ws://${host}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ];
  return {
    "content-security-policy": policy.join("; "),
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
    "cross-origin-opener-policy": "same-origin",
    "cross-origin-resource-policy": "same-origin",
    "cache-control": "no-store",
  };
}
