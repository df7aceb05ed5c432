import { type ASTNode, Environment, Optional, type ParseResult } from "@marcbachmann/cel-js";
import { isEqual } from "#core/equal/mod.ts";
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from "#k8s/built_in/mod.ts";
import type { Schema, ValidationRule } from "../schema/mod.ts";
import { registerKubernetesFunctions } from "./functions.ts";
import { children, SchemaTypes, undeclaredField } from "./types.ts";

/**
 * The errors of a value by its schema's rules, worded like a real server's. Transition rules run if there was
 * an earlier value; the other rules skip an unchanged value (KEP-4008, "CRD Validation Ratcheting").
 */
export function evaluateRules(schema: Schema, value: unknown, before: unknown, path: string): FieldError[] {
  const { types, rules } = compileRules(schema);
  const isUnchanged = before !== undefined && isEqual(value, before);
  const due = rules.filter(({ rule, isTransition }) =>
    isTransition ? before !== undefined || rule.optionalOldSelf === true : !isUnchanged,
  );
  if (due.length === 0) return [];
  let self: unknown;
  let oldSelf: unknown;
  try {
    self = types.valueOf(value, schema);
    oldSelf = before === undefined ? undefined : types.valueOf(before, schema);
  } catch (error) {
    // An invalid format: the schema's own error is reported with it.
    return [invalid(path, schema.type ?? "", reasonOf(error))];
  }
  return due.flatMap((compiled) => {
    const old = compiled.rule.optionalOldSelf
      ? { oldSelf: Optional.of(oldSelf) }
      : oldSelf === undefined
        ? {}
        : { oldSelf };
    return evaluateRule(compiled, { self, ...old }, schema, path) ?? [];
  });
}

type Variables = Record<string, unknown>;

function evaluateRule(
  compiled: CompiledRule,
  variables: Variables,
  schema: Schema,
  path: string,
): FieldError | undefined {
  const { rule, program } = compiled;
  if (program === undefined || compiled.problem !== undefined) return undefined;
  const type = schema.type ?? "";
  try {
    if (program(variables) === true) return undefined;
  } catch (error) {
    return invalid(path, type, `${reasonOf(error)} evaluating rule: ${rule.message ?? rule.rule.trim()}`);
  }
  const customMessage = compiled.messageProgram && tryText(compiled.messageProgram, variables);
  const detail = customMessage ?? rule.message ?? `failed rule: ${rule.rule.trim()}`;
  return refusal(rule, `${path}${rule.fieldPath ?? ""}`.replace(/^\./, ""), type, detail);
}

function refusal({ reason }: ValidationRule, field: string, type: string, detail: string): FieldError {
  switch (reason) {
    case "FieldValueRequired":
      return required(field, detail);
    case "FieldValueForbidden":
      return forbidden(field, detail);
    case "FieldValueDuplicate":
      return duplicate(field, type);
    default:
      return invalid(field, type, detail);
  }
}

/** If messageExpression fails or is empty, the plain message is used. */
function tryText(program: ParseResult, variables: Variables): string | undefined {
  try {
    const text: unknown = program(variables);
    return typeof text === "string" && text.trim() !== "" && !text.includes("\n") ? text : undefined;
  } catch {
    return undefined;
  }
}

/** The first line; the others point into the rule. */
function reasonOf(error: unknown): string {
  return (
    (error instanceof Error ? error.message : String(error)).split("\n")[0]?.replace(/^No such/, "no such") ??
    ""
  );
}

/** One compiled rule; `problem` is the reason why it does not compile. */
export interface CompiledRule {
  readonly rule: ValidationRule;
  readonly program: ParseResult | undefined;
  readonly problem: string | undefined;
  readonly messageProgram: ParseResult | undefined;
  readonly messageProblem: string | undefined;
  /** It uses `oldSelf`: a transition rule, for updates. */
  readonly isTransition: boolean;
}

export interface CompiledRules {
  readonly types: SchemaTypes;
  readonly rules: readonly CompiledRule[];
}

let base: Environment | undefined;
const known = new WeakMap<Schema, CompiledRules>();

/** The compiled rules of one schema; `self` is the value that it describes. */
export function compileRules(schema: Schema): CompiledRules {
  let compiled = known.get(schema);
  if (compiled === undefined) {
    base ??= baseEnvironment();
    const typed = base.clone();
    const types = new SchemaTypes(typed);
    const self = types.typeOf(schema);
    typed.registerVariable("self", self);
    const [plain, optional] = [self, `optional<${self}>`].map((type) =>
      typed.clone().registerVariable("oldSelf", type),
    );
    const rules = (schema["x-kubernetes-validations"] ?? []).map((rule) =>
      compile(rule, (rule.optionalOldSelf ? optional : plain) ?? typed, schema),
    );
    compiled = { types, rules };
    known.set(schema, compiled);
  }
  return compiled;
}

function baseEnvironment(): Environment {
  const environment = new Environment({ enableOptionalTypes: true });
  registerKubernetesFunctions(environment);
  return environment;
}

function compile(rule: ValidationRule, environment: Environment, schema: Schema): CompiledRule {
  const { program, problem } = tryCompile(rule.rule, "bool", environment, schema);
  const message = rule.messageExpression
    ? tryCompile(rule.messageExpression, "string", environment, schema)
    : undefined;
  return {
    rule,
    program,
    problem,
    messageProgram: message?.program,
    messageProblem: message?.problem,
    isTransition: [program, message?.program].some((each) => each !== undefined && usesOldSelf(each.ast)),
  };
}

function tryCompile(text: string, wanted: "bool" | "string", environment: Environment, schema: Schema) {
  try {
    const program = environment.parse(text);
    const { valid, type, error } = program.check();
    const undeclared = undeclaredField(program.ast, schema);
    const problem =
      undeclared !== undefined
        ? `compilation failed: ERROR: undefined field '${undeclared}'`
        : !valid
          ? `compilation failed: ERROR: ${error?.message ?? "not valid"}`
          : type !== wanted && type !== "dyn"
            ? `cel expression must evaluate to a ${wanted}`
            : undefined;
    return { program, problem };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return { program: undefined, problem: `compilation failed: ERROR: ${why}` };
  }
}

function usesOldSelf(node: ASTNode): boolean {
  return (node.op === "id" && node.args === "oldSelf") || children(node).some(usesOldSelf);
}

const reasons = ["FieldValueRequired", "FieldValueForbidden", "FieldValueInvalid", "FieldValueDuplicate"];

/** Why a definition cannot be served because of its rules. A real server also limits their cost. */
export function validateRules(root: Schema, path: string): FieldError[] {
  const errors: FieldError[] = [];
  /** Transition rules need a value that can be identified after a change (kubernetes.io "Transition rules"). */
  const visit = (schema: Schema, at: string, isCorrelatable: boolean): void => {
    checkNode(schema, at, isCorrelatable, errors);
    // The built-in metadata has no rules, and its types contain each other.
    if (schema.typeName !== undefined) return;
    for (const [name, property] of Object.entries(schema.properties ?? {})) {
      visit(property, `${at}.properties[${name}]`, isCorrelatable);
    }
    if (schema.items !== undefined) {
      visit(schema.items, `${at}.items`, isCorrelatable && schema["x-kubernetes-list-type"] === "map");
    }
    if (typeof schema.additionalProperties === "object") {
      visit(schema.additionalProperties, `${at}.additionalProperties`, isCorrelatable);
    }
  };
  visit(root, path, true);
  return errors;
}

function checkNode(schema: Schema, path: string, isCorrelatable: boolean, errors: FieldError[]): void {
  if (schema["x-kubernetes-validations"] === undefined) return;
  for (const [index, compiled] of compileRules(schema).rules.entries()) {
    const at = `${path}.x-kubernetes-validations[${index}]`;
    const { rule, problem, messageProblem, isTransition } = compiled;
    if (!rule.rule?.trim()) {
      errors.push(required(`${at}.rule`, "rule is not specified"));
      continue;
    }
    if (problem !== undefined) errors.push(invalid(`${at}.rule`, rule.rule, problem));
    if (messageProblem !== undefined) {
      errors.push(invalid(`${at}.messageExpression`, rule.messageExpression, messageProblem));
    }
    if (rule.reason !== undefined && !reasons.includes(rule.reason)) {
      errors.push(notSupported(`${at}.reason`, rule.reason, reasons));
    }
    if (rule.message?.includes("\n"))
      errors.push(invalid(`${at}.message`, rule.message, "message must not contain line breaks"));
    if (isTransition && !isCorrelatable) {
      const why = "oldSelf cannot be used on the uncorrelatable portion of the schema";
      errors.push(invalid(`${at}.rule`, rule.rule, why));
    }
  }
}
