/** The contents of the container image. tests/cluster runs it on real nodes. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import manifest from "../../package.json" with { type: "json" };
import { temporaryDirectory } from "../support/temporary.ts";
import { type UnpackedImage, unpackedImage } from "./harness/unpacked_image.ts";

const isRoot = process.getuid?.() === 0;
const lacking = process.platform !== "linux" ? "Linux" : isRoot ? undefined : "root";
const title = `the container image${lacking ? ` (needs ${lacking})` : ""}`;

interface Descriptor {
  digest: string;
  size: number;
}

describe.skipIf(lacking !== undefined)(title, () => {
  let directory: string;
  let unpacked: UnpackedImage;
  let image: string;
  let root: string;
  beforeAll(async () => {
    directory = temporaryDirectory("image");
    unpacked = await unpackedImage(directory);
    image = unpacked.layout;
    root = unpacked.root;
  }, 180_000);
  afterAll(() => {
    if (directory) rmSync(directory, { recursive: true, force: true });
  });

  const blob = ({ digest }: Descriptor) => join(image, "blobs", "sha256", digest.replace("sha256:", ""));
  const json = (file: string) => JSON.parse(readFileSync(file, "utf8"));

  test("the image is an OCI layout whose blobs match their digests", async () => {
    expect(json(join(image, "oci-layout"))).toEqual({ imageLayoutVersion: "1.0.0" });
    const [entry] = json(join(image, "index.json")).manifests;
    const { config, layers } = json(blob(entry));
    for (const each of [entry, config, ...layers] as Descriptor[]) {
      const bytes = readFileSync(blob(each));
      expect(bytes.length).toBe(each.size);
      expect(`sha256:${new Bun.CryptoHasher("sha256").update(bytes).digest("hex")}`).toBe(each.digest);
    }
    const settings = json(blob(config)).config;
    expect([settings.User, settings.Entrypoint]).toEqual(["65534:65534", ["/usr/bin/metallb"]]);
    expect(settings.Env).toEqual([
      "BUN_CONFIG_MAX_HTTP_REQUESTS=8192",
      "BUN_JSC_forceRAMSize=140000000",
      "BUN_JSC_smallHeapGrowthFactor=1.25",
      "BUN_JSC_mediumHeapGrowthFactor=1.25",
      "BUN_JSC_minEdenToOldGenerationRatio=0.16",
      "BUN_JSC_numberOfGCMarkers=1",
      "BUN_JSC_useFTLJIT=0",
      "BUN_GC_TIMER_INTERVAL=15000",
      "BUN_IDLE_GC_SECONDS=10,600",
      "BUN_JSC_useWarmUpMarkedBlocks=0",
      "BUN_JSC_decommitUnusedMarkedBlockPagesAfterEdenCollections=1",
      "MIMALLOC_PURGE_HOLES_MIN_INTERVAL=5000",
    ]);
  });

  test("the image has the program, nft, conntrack, ip, their libraries and no shell", async () => {
    const files = (await Bun.$`find . -type f`.cwd(root).quiet().text()).trim().split("\n");
    expect(files).toContain("./usr/bin/metallb");
    const others = files.filter((file) => !/\/lib(64)?\/|\/copyright$/.test(file)).sort();
    expect(others).toEqual([
      "./etc/group",
      "./etc/nsswitch.conf",
      "./etc/passwd",
      "./usr/bin/metallb",
      "./usr/libexec/ip",
      "./usr/sbin/conntrack",
      "./usr/sbin/nft",
    ]);
  });

  /** In the image, as nobody, with only /proc and /dev from outside. */
  async function inside(command: string): Promise<string> {
    for (const name of ["proc", "dev"]) mkdirSync(join(root, name), { recursive: true });
    const script = `mount --bind /proc ${root}/proc && mount --bind /dev ${root}/dev &&
      PATH=/usr/bin:/bin exec /usr/sbin/chroot --userspec=65534:65534 ${root} ${command}`;
    return await Bun.$`unshare -m sh -c ${script}`.env({ PATH: process.env.PATH ?? "" }).text();
  }

  test("the program starts as nobody, with only /proc and /dev from outside", async () => {
    expect((await inside("/usr/bin/metallb --version")).trim()).toBe(manifest.version);
  });

  test.each(["nft", "conntrack"])("%s has its libraries", async (name) => {
    expect(await inside(`/usr/sbin/${name} --version`)).toMatch(/ v\d+\.\d+/);
  });

  test("Debian's ip has its libraries", async () => {
    expect(await inside("/usr/libexec/ip -json -N link show lo")).toContain('"ifname":"lo"');
  });

  test("the programs that guides use exist: kubectl exec POD -- wget …, ip addr", async () => {
    expect(await inside("ip addr show dev lo")).toContain("inet 127.0.0.1/8 scope host lo");
    const server = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: () => new Response("metallb_up 1\n") });
    try {
      expect(await inside(`/bin/wget -qO- localhost:${server.port}/metrics`)).toBe("metallb_up 1\n");
    } finally {
      await server.stop(true);
    }
  });

  const hasQemu = process.arch === "x64" && Bun.which("qemu-x86_64") !== null;
  test.skipIf(!hasQemu)(
    `it needs SSE4.2, but no AVX${hasQemu ? "" : " (needs qemu-user on amd64)"}`,
    async () => {
      const example = join(import.meta.dir, "..", "..", "docs", "examples", "layer2.yaml");
      const runOn = (cpu: string) =>
        Bun.$`prlimit --core=0 qemu-x86_64 -cpu ${cpu} -L ${root} ${root}/usr/bin/metallb check ${example}`
          .quiet()
          .nothrow();
      expect((await runOn("Nehalem")).exitCode).toBe(0);
      // As docs/troubleshooting.md describes it.
      const { exitCode, stdout } = await runOn("kvm64");
      expect([exitCode, stdout.toString()]).toEqual([132, ""]);
    },
    120_000,
  );

  test("the image has a list of the program's components", () => {
    const { bomFormat, components } = json(join(directory, "image.tar.sbom.cdx.json"));
    expect(bomFormat).toBe("CycloneDX");
    const names = components.map(({ name }: { name: string }) => name);
    expect(names).toEqual(
      expect.arrayContaining(["bun", "libc6", "nftables", "libmnl0", ...Object.keys(manifest.dependencies)]),
    );
    expect(names).not.toContain("typescript");
    const purlOf = (name: string) => components.find((each) => each.name === name).purl;
    expect(purlOf("libc6")).toMatch(/&distro=debian-\d+&upstream=glibc$/);
    expect(purlOf("libmnl0")).toMatch(/&distro=debian-\d+&upstream=libmnl$/);
  });
});
