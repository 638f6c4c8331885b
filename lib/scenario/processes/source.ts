/**
 * Reads hints from a simulation's source. They order its quantities, name those that no trial run reaches, and say
 * which calls are worth a further trial.
 */
import { DomainError, orElse } from "../../core/errors.ts";
import { loadJavaScriptParser, type SyntaxNode } from "../../runs/code/lezer.ts";
import { type Ability, ProcessMistake, type QuantityInfo } from "../../simulation/processes/model.ts";
import { readQuantityName } from "../../simulation/processes/quantities.ts";

const KINDS = { record: "sample", count: "count", ratio: "ratio", level: "level", result: "result" } as const;
const METHODS: Readonly<Record<Ability, readonly string[]>> = {
  hasArrivals: ["arrivals"],
  hasNodes: ["eachNode", "onNode", "send", "broadcast", "receive", "call", "compute", "persist"],
  hasRounds: ["nextRound"],
};

/** A quantity that the source seems to report. */
export interface Mention {
  readonly name: string;
  readonly info: QuantityInfo;
  /** False if the call may be that of a method of the user's. */
  readonly isCertain: boolean;
}

/** A call of some object's method. */
interface MethodCall {
  /** The last name before the method's, such as `sim` in `this.sim.record(…)`. */
  readonly receiver: string;
  readonly method: string;
  readonly args: readonly SyntaxNode[];
}

const isFunction = (node: SyntaxNode | null): boolean =>
  node?.name === "ArrowFunction" || node?.name === "FunctionExpression";

export class SourceHints {
  private readonly source: string;
  private readonly calls: MethodCall[] = [];
  /** The methods that the user's objects and classes have. */
  private readonly methods = new Set<string>();
  private readonly generators = new Set<string>();
  /** The names that stand for something other than a generator function, as short names in minified code may also do. */
  private readonly others = new Set<string>();
  /** The functions that a statement only calls. */
  private readonly bareCalls = new Set<string>();

  /** @param source the code of `setup` and of the functions that it uses */
  constructor(source: string) {
    this.source = source;
    loadJavaScriptParser()
      .parse(source)
      .iterate({ enter: ({ node }) => this.note(node) });
  }

  private text(node: SyntaxNode | null): string {
    return node === null ? "" : this.source.slice(node.from, node.to);
  }

  /** Records what a name in the code defines or calls. */
  private note(node: SyntaxNode): void {
    const { parent } = node;
    if (parent === null) return;
    if (node.name === "VariableDefinition")
      (node.prevSibling?.name === "Star" ? this.generators : this.others).add(this.text(node));
    else if (node.name === "VariableName" && node.prevSibling === null) {
      if (parent.name === "AssignmentExpression") this.others.add(this.text(node));
      if (parent.name === "CallExpression" && parent.parent?.name === "ExpressionStatement")
        this.bareCalls.add(this.text(node));
    } else if (node.name === "PropertyDefinition") {
      const value = parent.lastChild;
      // A compiler may wrap a function in a call that names it.
      const wrapped = value?.getChild("ArgList")?.getChild("Expression") ?? null;
      if (parent.getChild("ParamList") !== null || isFunction(value) || isFunction(wrapped))
        this.methods.add(this.text(node));
    } else if (node.name === "PropertyName" && parent.nextSibling?.name === "ArgList") {
      const object = parent.firstChild;
      this.calls.push({
        receiver: this.text(object?.name === "MemberExpression" ? object.lastChild : object),
        method: this.text(node),
        args: parent.nextSibling.getChildren("Expression"),
      });
    }
  }

  /** Rejects a statement that only calls one of the user's generator functions. Such a call runs none of its code. */
  rejectBareCalls(where: string): void {
    for (const name of this.bareCalls)
      if (this.generators.has(name) && !this.others.has(name))
        throw new DomainError(
          `${where}: ${name}(…) has no effect by itself; write yield* ${name}(…) to wait for it, or sim.spawn(${name}(…)) to start it`,
        );
  }

  /** Whether `fail` is called on an object that also gets other calls of a simulation. */
  mayFail(): boolean {
    const receiversOf = (...methods: string[]): string[] =>
      this.calls.filter(({ method }) => methods.includes(method)).map(({ receiver }) => receiver);
    const simulations = receiversOf("arrivals", "sleep", "record", "within");
    return receiversOf("fail").some((receiver) => simulations.includes(receiver));
  }

  /** Whether the code has a call that would need an ability, if it is the simulation's. */
  mayNeed(ability: Ability): boolean {
    return this.calls.some(({ method }) => METHODS[ability].includes(method));
  }

  /** Returns the strings that an expression chooses from. */
  private stringsOf(node: SyntaxNode | undefined): string[] {
    if (node?.name === "ConditionalExpression" || node?.name === "ParenthesizedExpression")
      return node
        .getChildren("Expression")
        .slice(-2)
        .flatMap((branch) => this.stringsOf(branch));
    const isLiteral =
      node?.name === "String" || (node?.name === "TemplateString" && !node.getChild("Interpolation"));
    return isLiteral ? [this.text(node).slice(1, -1)] : [];
  }

  /** Whether an expression is a reading of the clock, or a difference that starts with one. */
  private readsClock(node: SyntaxNode | null | undefined): boolean {
    if (node?.name === "ArrowFunction") return this.readsClock(node.lastChild);
    if (node?.name === "MemberExpression") return this.text(node.lastChild) === "now";
    if (node?.name !== "BinaryExpression") return false;
    const operator = this.text(node.getChild("ArithOp"));
    const continues = operator === "+" && node.firstChild?.name === "BinaryExpression";
    return (operator === "-" || continues) && this.readsClock(node.firstChild);
  }

  /** Lists the quantities that the source names, in its order. */
  mentions(hasRounds: boolean): Mention[] {
    const reports = this.calls.filter(({ method }) => Object.hasOwn(KINDS, method));
    return reports.flatMap(({ receiver, method, args: [first, second] }) =>
      this.stringsOf(first).flatMap((text) =>
        orElse([ProcessMistake], [], (): Mention[] => {
          const isElapsed = !hasRounds && this.readsClock(second);
          const { name, dimension = isElapsed ? "time" : "one" } = readQuantityName(text);
          const info = {
            kind: KINDS[method as keyof typeof KINDS],
            dimension,
            ...(isElapsed && { isElapsed }),
          };
          const isCertain = receiver === "sim" || (receiver !== "console" && !this.methods.has(method));
          return [{ name, info, isCertain }];
        }),
      ),
    );
  }
}
