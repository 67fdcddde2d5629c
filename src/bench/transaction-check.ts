/** Measures `splitbrain check --model list-append` as a whole command, against a program that only parses the same file's lines. */
import { appendFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { packagePath } from '../package.ts'
import { seededRandom } from '../protocol/random.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'
import { measureCommand } from './measurement/whole-command.ts'

/** The shape of Elle's generated histories. Keys live long, so reads are long and make up most of the file. */
const [CLIENTS, LIVE_KEYS, MAX_STEPS, MAX_WRITES_PER_KEY] = [10, 10, 4, 256]
const LINES_PER_WRITE = 2000

const PARSE_ONLY = `require('node:readline').createInterface({ input: require('node:fs').createReadStream(process.argv[1]) }).on('line', JSON.parse)`

export function benchTransactions(print: (line: string) => void): Promise<void> {
  return inScratchFolder(async ({ folder }) => {
    const file = join(folder, 'history.jsonl')
    for (const size of [100_000, 1_000_000]) {
      writeHistory(file, size)
      const check = await measureCommand(folder, [packagePath('bin/splitbrain.js'), 'check', file, '--model', 'list-append'])
      const parse = await measureCommand(folder, ['-e', PARSE_ONLY, file])
      const fileMb = Math.round(statSync(file).size / 1e6)
      print(
        `transactions ${size} of list-append (${fileMb} MB), strict-serializable: ${check.seconds.toFixed(2)} s, peak ${check.peakMb} MB`,
      )
      print(
        `          only parsing its lines: ${parse.seconds.toFixed(2)} s, peak ${parse.peakMb} MB; the check takes ${(check.seconds / parse.seconds).toFixed(2)} times as long`,
      )
    }
  })
}

/** Writes a strictly serializable history of concurrent clients: each transaction takes effect as it completes. */
function writeHistory(file: string, transactions: number): void {
  const random = seededRandom('transactions')
  const live = Array.from({ length: LIVE_KEYS }, (_, key) => ({ key, written: 0, list: [] as number[] }))
  let nextKey = LIVE_KEYS
  const createStep = () => {
    // Each key is twice as likely as the one before it.
    const place = Math.floor(Math.log2(random.between(1, 2 ** LIVE_KEYS - 1)))
    const known = live[place]
    const state = known !== undefined && known.written < MAX_WRITES_PER_KEY ? known : { key: nextKey++, written: 0, list: [] }
    live[place] = state
    return { state, element: random.chance(0.5) ? null : ++state.written }
  }
  const pending = new Map<number, ReturnType<typeof createStep>[]>()
  const lines: string[] = []
  writeFileSync(file, '')
  for (let begun = 0, time = 0; begun < transactions || pending.size > 0;) {
    const client = random.between(0, CLIENTS - 1)
    const isInvoke = !pending.has(client)
    if (isInvoke && begun === transactions) continue
    const steps = pending.get(client) ?? Array.from({ length: random.between(1, MAX_STEPS) }, createStep)
    if (!pending.delete(client)) pending.set(client, steps)
    begun += Number(isInvoke)
    time += 1000
    const value = steps.map(({ state, element }) => {
      if (element === null) return ['r', state.key, isInvoke ? null : [...state.list]]
      if (!isInvoke) state.list.push(element)
      return ['append', state.key, element]
    })
    lines.push(`${JSON.stringify({ process: client, type: isInvoke ? 'invoke' : 'ok', f: 'txn', value, time })}\n`)
    if (lines.length === LINES_PER_WRITE) appendFileSync(file, lines.splice(0).join(''))
  }
  appendFileSync(file, lines.join(''))
}
