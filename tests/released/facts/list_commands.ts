/** Preloaded into `main.ts`: prints its commands and flags, hidden ones too, instead of running one. */
import { dirname } from "node:path";
import type { Command, Option } from "commander";

const commander: typeof import("commander") = await import(Bun.resolveSync("commander", dirname(Bun.main)));

commander.Command.prototype.parseAsync = async function (this: Command): Promise<Command> {
  await Bun.write(Bun.stdout, commandFacts(this, this.name()).join("\n"));
  return this;
};

function commandFacts(command: Command, name: string): string[] {
  // Only the sandbox of the same version calls it.
  if (name === "metallb sandbox agent") return [];
  const { options, registeredArguments: operands } = command;
  const mandatory = options.filter((option) => option.mandatory).map(({ long }) => long);
  return [
    `${name}: needs ${[`${operands.filter(({ required }) => required).length} arguments`, ...mandatory].join(", ")}`,
    ...operands.map(
      ({ variadic }, index) => `${name}: takes argument ${index + 1}${variadic ? " and more" : ""}`,
    ),
    ...options.flatMap((option) => optionFacts(option).map((fact) => `${name} ${option.long}: ${fact}`)),
    ...command.commands.flatMap((verb) => commandFacts(verb, `${name} ${verb.name()}`)),
  ];
}

function optionFacts({ required, optional, short, envVar, defaultValue, argChoices = [] }: Option): string[] {
  return [
    ...(required || optional ? ["with a value"] : []),
    ...(required ? [] : ["without a value"]),
    ...(short ? [`short ${short}`] : []),
    ...(envVar ? [`variable ${envVar}`] : []),
    ...(defaultValue === undefined ? [] : [`default ${JSON.stringify(defaultValue)}`]),
    ...argChoices.map((choice) => `allows ${choice}`),
  ];
}
