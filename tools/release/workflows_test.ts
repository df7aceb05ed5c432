import { expect, test } from "bun:test";
import { condaProgram } from "#tests/packages/conda.ts";
import { projectRoot } from "../image/project.ts";

const actionlint = condaProgram("actionlint");

test.skipIf(!actionlint)(
  `the GitHub workflows are valid${actionlint ? "" : " (needs actionlint)"}`,
  async () => {
    const files = [...new Bun.Glob(".github/workflows/*").scanSync({ cwd: projectRoot, dot: true })];
    expect(files).not.toBeEmpty();
    const { exitCode, stdout, stderr } = await Bun.$`${actionlint} ${files}`
      .cwd(projectRoot)
      .quiet()
      .nothrow();
    expect({ exitCode, findings: `${stdout}${stderr}` }).toEqual({ exitCode: 0, findings: "" });
  },
);
