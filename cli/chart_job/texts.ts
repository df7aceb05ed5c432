import { translator } from "../translate.ts";

const english = {
  applied: "{object} applied",
  deleted: "{object} deleted",
  notRecorded: "The result could not be stored for metallb status: {error}",
  refused: "Nothing was changed, because the value configuration is wrong:",
  inUse:
    "Nothing was changed, because the values lack what Services use ({count} in all). If you mean it, set configuration.removeInUse=true.",
  losesAddress: "Service {service} would lose {address} of pool {pool}",
  losesAnnouncement: "Service {service} of pool {pool} would lose its last advertisement or peer",
  notOurs:
    "{object} exists, and the chart did not create it. Choose another name, or hand it over with the annotation {annotation}",
} as const;

const korean: Readonly<Record<keyof typeof english, string>> = {
  applied: "{object} 적용됨",
  deleted: "{object} 삭제됨",
  notRecorded: "metallb status가 읽을 결과를 저장하지 못했습니다: {error}",
  refused: "configuration 값이 잘못되어 아무것도 바꾸지 않았습니다:",
  inUse:
    "서비스 {count}개가 쓰는 항목이 값에 없어 아무것도 바꾸지 않았습니다. 의도한 것이면 configuration.removeInUse=true를 설정하세요.",
  losesAddress: "{service} 서비스가 {pool} 풀의 {address} 주소를 잃게 됩니다",
  losesAnnouncement: "{pool} 풀의 {service} 서비스가 마지막 광고 설정이나 피어를 잃게 됩니다",
  notOurs:
    "{object} 오브젝트가 이미 있고 차트가 만든 것이 아닙니다. 다른 이름을 쓰거나 {annotation} 애너테이션으로 차트에 넘기세요",
};

export const translate = translator({ en: english, ko: korean }, process.env);
