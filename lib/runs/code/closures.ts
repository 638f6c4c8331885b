/** Reads the variables that a function has captured, and the script that defines it, through V8's inspector. */
import type { Debugger, Runtime, Session } from "node:inspector";
import { builtin } from "../builtin.ts";

/** A copy of the variables of one scope. */
export interface Scope {
  /** V8's label, such as `Module`, `Block`, or `Closure (make)`. */
  readonly description: string;
  readonly object: Readonly<Record<string, unknown>>;
}

/** A script as V8 compiled it, which for TypeScript is the loader's output. */
export interface Script {
  readonly id: string;
  readonly url: string;
  readonly text: string;
  /** The URL of its source map, or an empty string. */
  readonly map: string;
}

export interface Closure {
  /** The enclosing scopes, outermost first, without the global scope. */
  readonly scopes: readonly Scope[];
  readonly script: Script;
  /** A position inside the function. Lines and columns start at 0. */
  readonly location: Debugger.Location;
}

/** The global through which values pass to and from the inspector. */
const SLOT = "__protolabInspected";
const scripts = new Map<string, Script>();

/** A connection to this thread's inspector. It opens no port, and replies synchronously. */
export class Inspector {
  private readonly session: Session;
  private readonly parsed = new Map<string, Debugger.ScriptParsedEventDataType>();

  constructor() {
    const inspector = builtin("node:inspector");
    if (inspector === undefined) throw new Error("this runtime has no inspector");
    this.session = new inspector.Session();
    this.session.connect();
    this.session.on("Debugger.scriptParsed", ({ params }) => this.parsed.set(params.scriptId, params));
  }

  close(): void {
    Reflect.deleteProperty(globalThis, SLOT);
    this.session.disconnect();
  }

  /** Returns a function's closure, or undefined if it is native or bound. */
  closureOf(target: object): Closure | undefined {
    const { internalProperties = [] } = this.propertiesOf(target);
    const [list, where] = ["[[Scopes]]", "[[FunctionLocation]]"].map(
      (wanted) => internalProperties.find(({ name }) => name === wanted)?.value,
    );
    if (list === undefined || where === undefined) return undefined;
    const functionDeclaration = `function () { globalThis.${SLOT} = this; }`;
    this.post("Runtime.callFunctionOn", { objectId: list.objectId, functionDeclaration });
    const scopes = Array.from<Scope>(Reflect.get(globalThis, SLOT)).slice(0, -1).reverse();
    const location: Debugger.Location = where.value;
    return { scopes, script: this.scriptOf(location.scriptId), location };
  }

  private propertiesOf(target: object): Runtime.GetPropertiesReturnType {
    Reflect.set(globalThis, SLOT, target);
    const { result } = this.post<Runtime.EvaluateReturnType>("Runtime.evaluate", { expression: SLOT });
    return this.post("Runtime.getProperties", { objectId: result.objectId, ownProperties: true });
  }

  private scriptOf(id: string): Script {
    const known = scripts.get(id);
    if (known !== undefined) return known;
    if (this.parsed.size === 0) this.post("Debugger.enable", {});
    const { url = "", sourceMapURL: map = "" } = this.parsed.get(id) ?? {};
    const source = this.post<Debugger.GetScriptSourceReturnType>("Debugger.getScriptSource", {
      scriptId: id,
    });
    const script = { id, url, text: source.scriptSource, map };
    scripts.set(id, script);
    return script;
  }

  private post<Reply>(method: string, parameters: object): Reply {
    let failure: Error | null = null;
    let reply: unknown;
    this.session.post(method, parameters, (error, value) => {
      failure = error;
      reply = value;
    });
    if (reply === undefined) throw failure ?? new Error("the inspector did not reply");
    return reply as Reply;
  }
}
