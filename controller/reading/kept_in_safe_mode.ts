import * as v from "valibot";
import { type KeptInKernel, keptInKernelSchema } from "#core/cluster/shapes/mod.ts";
import { type KubeObject, safeModeCondition } from "#k8s/mod.ts";

const messageSchema = v.pipe(v.string(), v.parseJson(), v.array(keptInKernelSchema));

/** What a speaker's ConfigurationState lists as kept in safe mode. The result is undefined without a readable condition. */
export function keptInSafeMode({ status }: KubeObject): KeptInKernel[] | undefined {
  const { conditions = [] } = (status ?? {}) as { conditions?: { type: string; message: string }[] };
  const condition = conditions.find(({ type }) => type === safeModeCondition.type);
  const parsed = v.safeParse(messageSchema, condition?.message);
  return parsed.success ? parsed.output : undefined;
}
