/** Returns the Wilson score interval (1927) of a proportion, at 95 % by default. It is accurate for few trials and near 0 and 1. */
export function wilsonInterval(hits: number, trials: number, z = 1.959964): readonly [low: number, high: number] {
  if (trials === 0) return [0, 1]
  const proportion = hits / trials
  const spread = z * Math.sqrt((proportion * (1 - proportion)) / trials + (z * z) / (4 * trials * trials))
  const middle = proportion + (z * z) / (2 * trials)
  const scale = 1 + (z * z) / trials
  return [Math.max(0, (middle - spread) / scale), Math.min(1, (middle + spread) / scale)]
}
