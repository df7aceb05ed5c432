/** In a table of flags, each row declares one flag, and the row's name is the setting that gets the flag's value. */
import { InvalidArgumentError, Option } from "commander";

export interface Flag<Value> {
  /** The flag and the name of its argument, such as `--reset-delay <duration>`. */
  readonly flag: string;
  readonly help: string;
  /** The environment variable that sets the flag too. */
  readonly variable?: string;
  /** Returns the setting for the flag's argument, or throws an `InvalidArgumentError` that says what is allowed. */
  readonly parse: (text: string) => Value;
  /** The default as a user would write it. Without one, the setting is undefined if the flag is not given. */
  readonly default?: string;
  /** The only allowed arguments, which `--help` lists. */
  readonly choices?: readonly string[];
  readonly isMandatory?: true;
}

/** The compiler checks that each row of such a table names one of the settings, and has its type. */
export type FlagTable<Settings> = { readonly [Name in keyof Settings]?: Flag<Settings[Name]> };

type AnyTable = Readonly<Record<string, Flag<unknown>>>;
type SettingOf<Row extends Flag<unknown>> = Row extends { default: string } | { isMandatory: true }
  ? ReturnType<Row["parse"]>
  : ReturnType<Row["parse"]> | undefined;

export function optionsOf(table: AnyTable): Option[] {
  return Object.values(table).map(optionOf);
}

/** `parsed` has the values that Commander has parsed for the table's options. */
export function settingsOf<Table extends AnyTable>(
  table: Table,
  parsed: Readonly<Record<string, unknown>>,
): { [Name in keyof Table]: SettingOf<Table[Name]> } {
  const settings = Object.entries(table).map(([name, row]) => {
    const value = parsed[optionOf(row).attributeName()];
    // Commander only checks a choice, and leaves it as text.
    return [name, row.choices && typeof value === "string" ? row.parse(value) : value];
  });
  return Object.fromEntries(settings);
}

/** Parses a flag as Go does: `--name` sets it, and `--name=false` clears it. The values are those of `strconv.ParseBool`. */
export function trueOrFalse(text: string): boolean {
  if (/^(1|t|T|true|TRUE|True)$/.test(text)) return true;
  if (/^(0|f|F|false|FALSE|False)$/.test(text)) return false;
  throw new InvalidArgumentError(`The value must be true or false, not "${text}".`);
}

function optionOf({
  flag,
  help,
  variable,
  parse,
  default: standard,
  choices,
  isMandatory,
}: Flag<unknown>): Option {
  const isBoolean = parse === trueOrFalse;
  const option = new Option(isBoolean ? `${flag} [yes]` : flag, help);
  if (isBoolean) option.preset("true");
  if (variable !== undefined) option.env(variable);
  if (isMandatory) option.makeOptionMandatory();
  if (choices) return option.choices(choices).default(standard);
  if (standard !== undefined) option.default(parse(standard), parse === String ? undefined : standard);
  return option.argParser(parse);
}
