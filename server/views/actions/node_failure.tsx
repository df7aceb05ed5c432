/** @jsxImportSource hono/jsx */

import type { AddressMove, NodeFailure } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import { Heading } from "../layout.tsx";
import { LeaderBars } from "../parts/leader_bars.tsx";
import { Mark } from "../parts/mark.tsx";
import { ServiceLink } from "../parts/service_link.tsx";
import { SpeakerLink } from "../parts/speaker_link.tsx";
import { Table } from "../parts/table.tsx";
import { speakerPath } from "../paths.ts";

interface NodeFailureProps {
  node: string;
  failure: NodeFailure;
  words: Words;
}

/** Where each address of a node would move if the node failed now. */
export function NodeFailurePage({ node, failure, words }: NodeFailureProps) {
  const { t } = words;
  const { moves, total, takenBy, bgp, isPartial } = failure;
  const lost = total - takenBy.reduce((sum, { addresses }) => sum + addresses, 0);
  return (
    <>
      <nav class="crumbs" aria-label={t("crumbs.label")}>
        <a href="/speakers">{t("nav.speakers")}</a>
        <a href={speakerPath(node)}>{node}</a>
      </nav>
      <Heading title={t("failure.title", { node })} />
      <p class="lead">{t("failure.hint")}</p>
      <div class="stack">
        <ul class="calm verdicts">
          <li>
            {total === 0 ? (
              <Mark tone="idle" word={t("failure.none")} />
            ) : (
              <Mark tone="good" word={t("failure.moved", { count: total - lost })} />
            )}
          </li>
          {lost === 0 ? null : (
            <li>
              <Mark tone="critical" word={t("failure.lost", { count: lost })} />
            </li>
          )}
          {bgp.total === 0 ? null : (
            <li>
              <Mark
                tone={bgp.alone.length === 0 ? "good" : "critical"}
                word={
                  bgp.alone.length === 0
                    ? t("failure.bgp", { count: bgp.total })
                    : t("failure.bgpAlone", { services: bgp.alone.join(", ") })
                }
              />
            </li>
          )}
        </ul>
        {takenBy.length === 0 ? null : (
          <section aria-labelledby="takers-title">
            <h2 id="takers-title">{t("failure.takenBy")}</h2>
            <LeaderBars leaders={takenBy} words={words} />
          </section>
        )}
        {total === 0 ? null : <Moves moves={moves} hidden={total - moves.length} words={words} />}
        {isPartial ? <p class="muted">{t("effects.partial")}</p> : null}
      </div>
    </>
  );
}

function Moves({ moves, hidden, words }: { moves: readonly AddressMove[]; hidden: number; words: Words }) {
  const { t } = words;
  return (
    <section aria-labelledby="moves-title">
      <h2 id="moves-title">{t("failure.addresses")}</h2>
      <Table
        caption={t("failure.addresses")}
        columns={[
          { label: t("column.address"), width: 17 },
          { label: t("column.service") },
          { label: t("effects.after"), width: 21 },
        ]}
      >
        {moves.map(({ address, services, to, why }) => (
          <tr>
            <th scope="row" class="address">
              {address}
            </th>
            <td data-label={t("column.service")}>
              {services.map((service) => {
                const [namespace = "", name = ""] = service.split("/");
                return (
                  <div>
                    <ServiceLink namespace={namespace} name={name} />
                  </div>
                );
              })}
            </td>
            <td class="long" data-label={t("effects.after")}>
              {to === undefined ? (
                <>
                  <Mark tone="critical" word={t("announcer.nobody")} />
                  {why === undefined ? null : <p class="why">{words.reason(why)}</p>}
                </>
              ) : (
                <SpeakerLink node={to} />
              )}
            </td>
          </tr>
        ))}
      </Table>
      {hidden > 0 ? <p class="muted">{t("policies.more", { count: hidden })}</p> : null}
    </section>
  );
}
