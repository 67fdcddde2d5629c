/** The number of repetitions of a seeded case: `quick` in `npm test`, and `deep` in `npm run test:full`, which sets SPLITBRAIN_DEEP. */
export function repetitions(quick: number, deep: number): number {
  return process.env.SPLITBRAIN_DEEP === '1' ? deep : quick
}
