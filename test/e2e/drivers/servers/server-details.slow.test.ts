/** A service's version and its client's error texts, through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const SERVER = `require('net').createServer().listen(Number(process.argv[3]), process.argv[2])`
/** The password begins just before the end of what is kept of a text. */
const CLIENT = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const error = JSON.parse(line).f === 'put' ? 'the <b>quota</b>\\nis used up' : 'x'.repeat(190) + ' ' + process.env.SPLITBRAIN_PASSWORD
  console.log(JSON.stringify({ type: 'fail', error }))
})`
const QUOTA = 'the <b>quota</b> is used up'

async function run(version, lines) {
  const dir = freshFolder()
  const service = {
    nodes: 1,
    ports: { client: 17091 },
    start: ['node', './server.cjs', '{real}', '{port.client}'],
    client: ['node', './client.cjs'],
    version,
  }
  writeFileSync(join(dir, 'server.cjs'), SERVER)
  writeFileSync(join(dir, 'client.cjs'), CLIENT)
  writeFileSync(join(dir, 'service.yaml'), JSON.stringify(service))
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\nchecks: none\n---\n~~~lab\n${lines.join('\n')}\n~~~\n`)
  const { code, out } = await runBuilt(['run', 'lab.md', '--report', 'out', '--with-logs'], '', dir)
  const [suite] = JSON.parse(readFileSync(join(dir, 'out/result.json'), 'utf8')).suites
  const linesOf = (file) =>
    readFileSync(join(dir, suite.folder, file), 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line))
  const started = linesOf('events.jsonl').find(({ type }) => type === 'started')
  return { code, out, suite, started, history: linesOf('history.jsonl'), page: readFileSync(join(dir, 'out', suite.page), 'utf8') }
}

test.runIf(process.platform === 'linux')('the version and the error texts reach the results, masked and as text', async () => {
  const { code, out, suite, started, history, page } = await run(
    ['sh', '-c', 'echo "toy 1.2 $SPLITBRAIN_PASSWORD"; echo more'],
    ['> get a timeout=30s', '*', '> put a 1 timeout=30s', '*', '> put a 2 timeout=30s'],
  )
  expect([code, suite.serverVersion, started.serverVersion]).toEqual([1, 'toy 1.2 PASSWORD', 'toy 1.2 PASSWORD'])
  expect(suite.clientErrors).toEqual([
    { text: QUOTA, count: 2 },
    { text: `${'x'.repeat(190)} PASSWORD`, count: 1 },
  ])
  expect(history.at(-1)).toMatchObject({ type: 'fail', error: 'client', errorText: QUOTA })
  expect(out).toContain(`2 × ${QUOTA}`)
  expect(page).toContain('toy 1.2 PASSWORD')
  expect(page).toMatch(/id="client-errors".*the &lt;b&gt;quota/s)
  expect(page).not.toContain('<b>quota')
})

test.runIf(process.platform === 'linux').for([[['./missing']], [['sh', '-c', 'echo usage; exit 2']]])(
  'a lab passes without a version if %j gives none',
  { tags: 'deep' },
  async ([version]) => {
    const { code, suite, started } = await run(version, ['> expect healthy within 20s'])
    expect([code, suite.serverVersion, started.serverVersion]).toEqual([0, undefined, undefined])
  },
)
