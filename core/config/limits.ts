/**
 * Sizes up to which the product is supported, as listed in `docs/configuration.md`. Larger configurations are rejected
 * without being read.
 */
export const limits = {
  /** For each kind. The youngest objects above the limit are rejected. */
  objectsMax: 10_000,
  /** In `spec.addresses` of one IPAddressPool. */
  rangesMax: 10_000,
  /** Of one pool with `metallb.io/dhcp`. They are stored in an annotation, and all of these may have 256 KiB. */
  leasesMax: 400,
  /** The highest value of `metallb.io/addresses`. */
  addressesPerFamilyMax: 16,
} as const;
