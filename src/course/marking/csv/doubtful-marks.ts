/** Warns of points that count as the table has them, but that the teacher may not have meant. */
import { groupBy } from '../../../util/group-by.ts'
import { countedOf, numberOf, type StoredMark } from './totals.ts'

/** `assigned` are the labs of this run. */
export function doubtsAbout(marks: readonly StoredMark[], assigned: readonly string[]): string[] {
  const doubts = [...groupBy(marks, ({ student }) => student).values()].flatMap((own) => {
    const counted = [...groupBy(own, ({ lab }) => lab).values()].flatMap(countedOf)
    return own.flatMap((row) => doubtAbout(row, counted, assigned) ?? [])
  })
  return [...new Set(doubts)]
}

function doubtAbout(row: StoredMark, counted: readonly StoredMark[], assigned: readonly string[]): string | null {
  const { student, lab, block, of, handIn, solution } = row
  const points = numberOf(row.points)
  if (points === null) return null
  const subject = `${student}: the ${points} points for ${lab}, ${block}`
  const others = counted.filter((other) => other !== row && other.handIn !== null && other.block === block)
  const marked = others.find((other) => other.lab === lab)
  if (!counted.includes(row)) {
    const isLost = handIn?.work === '' && marked !== undefined && numberOf(marked.points) !== points
    return isLost ? `${subject} do not count, since their row has no "work". Copy them to the newer row, or delete this one` : null
  }
  if (handIn === null)
    return marked && points > 0 ? `${subject} in your own row count beside the marked ones. If they are a bonus, rename the block` : null
  if (points > (of ?? points)) return `${subject} are more than its ${of}. If they include a bonus, give that its own row`
  const twin = others.find((other) => solution !== undefined && other.solution === solution && assigned.includes(other.lab))
  if (twin === undefined || points === 0 || assigned.includes(lab)) return null
  return `the same work counts for ${lab} and for ${twin.lab}. If you have renamed the key, delete the rows of ${lab}`
}
