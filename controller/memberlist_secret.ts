import { backoffMs, hasCode, type KubeObject, resources, sleep } from "#k8s/mod.ts";
import type { ApiContext } from "./context.ts";

interface Options {
  /** `METALLB_ML_SECRET_NAME`; the speakers mount this Secret. */
  secretName: string;
  /** `METALLB_DEPLOYMENT`: the Secret's owner, so that both are deleted together. */
  deployment?: string | undefined;
}

const keyBytes = 16;
/** After an uninstall the old Secret is deleted within seconds: until then it is checked again. */
const checkAgainMs = 5_000;
const checksMax = 12;

/**
 * Creates the Secret with the key for memberlist and the heartbeat ring if there is none. An existing Secret is never changed.
 * The format is MetalLB's: the data key `secretkey` has 16 random bytes in base64 without padding. Every replica may try, because
 * only one create succeeds.
 */
export async function provideMemberlistSecret(options: Options, context: ApiContext): Promise<void> {
  const { log, clock, signal } = context;
  for (let [checks, failures] = [0, 0]; !signal.aborted && checks < checksMax; ) {
    try {
      if (await createOnce(options, context)) {
        log.info("made the key of the speakers' ring", { ...options });
        return;
      }
      checks++;
      await sleep(clock, checkAgainMs, signal);
    } catch (error) {
      if (signal.aborted) return;
      log.warn("cannot make the key of the speakers' ring; trying again", { error: String(error) });
      await sleep(clock, backoffMs(++failures, clock.random()), signal);
    }
  }
}

async function createOnce({ secretName, deployment }: Options, context: ApiContext): Promise<boolean> {
  const { client, namespace } = context;
  const owner = deployment ? await ownerOf(deployment, context) : undefined;
  const ownerReferences = owner && [
    { apiVersion: "apps/v1", kind: "Deployment", name: owner.metadata.name, uid: owner.metadata.uid ?? "" },
  ];
  const random = crypto.getRandomValues(new Uint8Array(keyBytes));
  const key = Buffer.from(random).toString("base64").replace(/=+$/, "");
  try {
    await client.create(resources.secrets, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: secretName, namespace, ...(ownerReferences && { ownerReferences }) },
      type: "Opaque",
      data: { secretkey: Buffer.from(key).toString("base64") },
    });
    return true;
  } catch (error) {
    if (hasCode(error, 409)) return false;
    throw error;
  }
}

/**
 * Speakers do not start without the key, so it is created without an owner if the Deployment is missing or may not be
 * read.
 */
async function ownerOf(
  deployment: string,
  { client, namespace, log }: ApiContext,
): Promise<KubeObject | undefined> {
  try {
    return await client.get(resources.deployments, deployment, namespace);
  } catch (error) {
    if (!hasCode(error, 403, 404)) throw error;
    log.warn("the key of the speakers' ring gets no owner", { deployment, error: String(error) });
    return undefined;
  }
}
