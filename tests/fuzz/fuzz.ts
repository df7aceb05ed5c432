import { expect, test } from "bun:test";
import { Choices } from "./choices.ts";

export interface Target<Input> {
  /** Inputs in CI; `bun run fuzz --scale` multiplies them. */
  readonly runs: number;
  generate(choose: Choices): Input;
  /** Returns whether the decoder accepted the input. Whatever it throws is a finding. */
  check(input: Input): boolean | Promise<boolean>;
}

interface Campaign {
  readonly accepted: number;
  /** One for each place that threw, with the shortest input that led there. */
  readonly findings: readonly { readonly error: string; readonly input: string }[];
}

const seed = Number(process.env.MLBT_FUZZ_SEED ?? 1);
const scale = Number(process.env.MLBT_FUZZ_SCALE ?? 1);
const timeoutMs = Math.min(120_000 * scale, 2 ** 31 - 1);

/** Declares a test that feeds generated inputs to a decoder. */
export function fuzz<Input>(name: string, target: Target<Input>): void {
  const runs = target.runs * scale;
  const body = async (): Promise<void> => {
    const { accepted, findings } = await runCampaign({ ...target, runs }, Bun.hash.crc32(`${name} ${seed}`));
    console.log(`${name}: ${runs} inputs, ${Math.round((100 * accepted) / runs)} % accepted`);
    for (const { error, input } of findings) console.log(`Finding: ${error}\n  input: ${input}`);
    expect(findings.length, `Repeat: bun run fuzz "${name}" --seed ${seed} --scale ${scale}`).toBe(0);
    expect(accepted, "The generator must make valid and invalid inputs").toBeWithin(1, runs);
  };
  test(name, body, timeoutMs);
}

/** Goes on after a finding, so that a frequent one does not hide the rare ones. */
async function runCampaign<Input>(target: Target<Input>, campaignSeed: number): Promise<Campaign> {
  const choose = new Choices(campaignSeed);
  const findings = new Map<string, Campaign["findings"][number]>();
  let accepted = 0;
  for (let run = 0; run < target.runs; run++) {
    const generated = target.generate(choose);
    try {
      if (await target.check(generated)) accepted++;
    } catch (error) {
      const place = placeOf(error);
      const input = JSON.stringify(generated, printable) ?? "";
      if (input.length < (findings.get(place)?.input.length ?? Infinity)) {
        findings.set(place, { error: `${error}\n${place}`, input });
      }
    }
  }
  return { accepted, findings: [...findings.values()] };
}

/** The two innermost frames of our own code. */
function placeOf(error: unknown): string {
  const frames = (error as Error | undefined)?.stack?.match(/^ +at (?!.*node_modules).*\.tsx?:.*$/gm);
  return frames?.slice(0, 2).join("\n") ?? "";
}

function printable(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return value.toHex();
  return typeof value === "bigint" ? String(value) : value;
}

/** For a decoder that refuses by throwing: false for the documented class or message, other errors pass through. */
export async function accepts(
  decode: () => unknown,
  refusal: RegExp | (new (...args: never[]) => Error),
): Promise<boolean> {
  try {
    await decode();
    return true;
  } catch (error) {
    if (refusal instanceof RegExp ? refusal.test(String(error)) : error instanceof refusal) return false;
    throw error;
  }
}
