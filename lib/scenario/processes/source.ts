/**
 * Reads hints from a simulation's source. They order its quantities, name those that no trial run reaches, and say
 * which calls are worth a further trial.
 */
import { DomainError, orElse } from "../../core/errors.ts";
import { type Ability, ProcessMistake, type QuantityInfo } from "../../simulation/processes/model.ts";
import { readQuantityName } from "../../simulation/processes/quantities.ts";

const KINDS = { record: "sample", count: "count", ratio: "ratio", level: "level", result: "result" } as const;
const METHODS: Readonly<Record<Ability, readonly string[]>> = {
  hasArrivals: ["arrivals"],
  hasNodes: ["eachNode", "onNode", "send", "broadcast", "receive", "call", "compute", "persist"],
  hasRounds: ["nextRound"],
};
/** Matches a string or a comment, so that comments can be dropped without touching strings. */
const STRING_OR_COMMENT =
  /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\\n]|\\.)*`)|\/\/.*|\/\*[\s\S]*?\*\//g;
/** Matches an argument list with up to two levels of parentheses in it. */
const ARGUMENTS = String.raw`\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)`;
/** Matches a call that reports a quantity, with its first argument, and a second one that reads the clock. */
const REPORT = new RegExp(
  String.raw`([\w$]*)\.(${Object.keys(KINDS).join("|")})\(([^,)]*)(,\s*(?:\(\)\s*=>\s*)?[\w$.#]+\.now\s*(?:-[^<>=?,)]+)?[),])?`,
  "g",
);

/** A quantity that the source seems to report. */
export interface Mention {
  readonly name: string;
  readonly info: QuantityInfo;
  /** False if the call may be that of a method of the user's. */
  readonly isCertain: boolean;
}

export class SourceHints {
  private readonly code: string;
  /** The code without its strings. */
  private readonly bare: string;
  /** The names under which version 0.3.0 looked for the simulation. */
  private readonly receivers: readonly string[];

  /** @param source the code of `setup` and of the functions that it uses */
  constructor(setup: string, source: string) {
    const [, parameter = "sim"] = /^(?:async\s*)?(?:function\b[^(]*)?\(?\s*(\w+)/.exec(setup) ?? [];
    this.code = source.replace(STRING_OR_COMMENT, "$1");
    this.bare = source.replace(STRING_OR_COMMENT, (_, text) => (text ? '""' : ""));
    this.receivers = ["sim", parameter];
  }

  /** Rejects a statement that only calls one of the user's generator functions. Such a call runs none of its code. */
  rejectBareCalls(where: string): void {
    const { bare } = this;
    for (const [, name] of bare.matchAll(/\bfunction\s*\*\s*(\w+)/g))
      if (
        new RegExp(String.raw`(?:[;{})]|\belse\b)\s*${name}${ARGUMENTS}\s*[;}]`).test(bare) &&
        !this.isRebound(name)
      )
        throw new DomainError(
          `${where}: ${name}(…) has no effect by itself; write yield* ${name}(…) to wait for it, or sim.spawn(${name}(…)) to start it`,
        );
  }

  /** Whether a name also stands for something other than a generator function, as short names in minified code do. */
  private isRebound(name: string): boolean {
    return new RegExp(String.raw`\bfunction\s+${name}\(|(?<![\w$.])${name}\s*=[^=]`).test(this.bare);
  }

  private definesMethod(method: string): boolean {
    const definition = String.raw`(?<![\w$.]|function\s*\*?\s*)${method}\s*(?:${ARGUMENTS}\s*\{|:\s*(?:function|__name|[\w$]+\s*=>|\())`;
    return new RegExp(definition).test(this.bare);
  }

  /** Whether some object's method of this name is called, and the code defines none. */
  private mayCall(method: string): boolean {
    return this.bare.includes(`.${method}(`) && !this.definesMethod(method);
  }

  /** Whether `fail` is called on an object that also gets other calls of a simulation. */
  mayFail(): boolean {
    return [...this.bare.matchAll(/([\w$]+)\.fail\(/g)].some(([, name]) =>
      ["arrivals", "sleep", "record", "within"].some((method) => this.bare.includes(`${name}.${method}(`)),
    );
  }

  /** Whether the code has a call that would need an ability, if it is the simulation's. */
  mayNeed(ability: Ability): boolean {
    return METHODS[ability].some((method) => this.bare.includes(`.${method}(`));
  }

  /**
   * Whether version 0.3.0 gave the simulation an ability for a call that can only be the simulation's. Programs of that
   * version rely on it if no trial reaches the call. Do not extend this.
   */
  wasReleasedWith(ability: Ability): boolean {
    // Every function has a method `call`, and a minifier gives functions the same short names as parameters.
    const receivers = (method: string): string =>
      this.receivers.filter(({ length }) => length > 2 || method !== "call").join("|");
    return METHODS[ability].some(
      (method) =>
        this.mayCall(method) &&
        new RegExp(String.raw`\b(?:${receivers(method)})\.${method}\(`).test(this.bare),
    );
  }

  /** Lists the quantities that the source names, in its order. */
  mentions(hasRounds: boolean): Mention[] {
    return [...this.code.matchAll(REPORT)].flatMap(([, receiver, method, first, clock]) =>
      [...first.matchAll(/(?:^|[?:])\s*(["'`])([^"'`$]+)\1(?=\s*(?::|$))/g)].flatMap(([, , text]) =>
        orElse([ProcessMistake], [], (): Mention[] => {
          const isElapsed = clock !== undefined && !hasRounds;
          const { name, dimension = isElapsed ? "time" : "one" } = readQuantityName(text);
          const info = {
            kind: KINDS[method as keyof typeof KINDS],
            dimension,
            ...(isElapsed && { isElapsed }),
          };
          const isCertain = receiver === "sim" || (receiver !== "console" && !this.definesMethod(method));
          return [{ name, info, isCertain }];
        }),
      ),
    );
  }
}
