/** Plants secrets wherever a user can give one, and searches all that the built command writes. Each begins with "hush". */
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { unpacked } from '../../../report/packed-data.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const INHERITED = { CI_DEPLOY_TOKEN: 'hush-inherited', MIRROR: 'http://ci:hush-mirror@127.0.0.1:1', SPLITBRAIN_SECRETS: 'LICENCE' }
/** The files that the lab does not mask. */
const RAW = /\/nodes\/\w+\.log$|\/client\.log$|\/data\/|\/(?:failed|masked-settings)\.json$|\.splitbrain\/chaos\//

async function run(args, commands = []) {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/secrets'), dir, { recursive: true })
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./service.yaml\nchecks: none\n---\n~~~lab\n${commands.join('\n')}\n~~~\n`)
  const github = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(dir, 'out/summary.md') }
  const flags = ['--folder', 'out', '--report', 'out/report', '--reporter', 'verbose', '--with-logs']
  const env = { ...process.env, ...INHERITED, ...github }
  const { code: exitCode, out, err } = await runBuilt([...args, ...flags], '', dir, env)
  writeFileSync(join(dir, 'out/terminal.txt'), out + err)
  const read = (file) => unpacked(readFileSync(join(dir, file), 'utf8'))
  const files = readdirSync(join(dir, 'out'), { recursive: true }).map((file) => join('out', file))
  const holding = files.filter((file) => statSync(join(dir, file)).isFile() && /hush/.test(file + read(file)))
  const leaks = holding.filter((file) => !RAW.test(file)).map((file) => `${file}: ${read(file).match(/.{0,40}hush.{0,20}/)}`)
  return {
    exitCode,
    leaks,
    raw: holding
      .filter((file) => RAW.test(file))
      .map(read)
      .join(),
    result: JSON.parse(read('out/report/result.json')),
  }
}

describe.runIf(process.platform === 'linux')('secrets', () => {
  it("of an application reach it, and none of the run's results", async () => {
    const { exitCode, leaks, raw, result } = await run(
      [
        'run',
        'lab.md',
        '--app-file',
        'app.yaml',
        '--app-env',
        'PAYMENT_SECRET=hush-flag',
        '--set',
        'app-copies=1',
        '--pass-env',
        'CI_DEPLOY_TOKEN',
      ],
      [
        ...['> write', '*', '> stderr a1', '> stderr n1', '> status'],
        ...['> exec echo $CI_DEPLOY_TOKEN', 'hush-inherited'],
        ...['> exec echo -H "X-Api-Key: hush-exec"', '> exec echo $CI_DEPLOY_TOKEN', 'something else'],
      ],
    )
    expect([exitCode, leaks]).toEqual([1, []])
    for (const planted of ['flag', 'inherited', 'header', 'query', 'named', 'service-file', 'dotenv'])
      expect(raw).toContain(`hush-${planted}`)
    const [{ cases, settings, reproduce }] = result.suites
    expect(cases[0].commands.map(({ passed }) => passed).lastIndexOf(true)).toBe(5)
    expect(settings['app-env'].split(' ')).toEqual(expect.arrayContaining(['POOL=‹…›', 'DB_PASSWORD=‹…›', 'CACHE=‹…›']))
    expect(settings['app-setup']).toBe('true ‹…›')
    expect(reproduce).toContain('PAYMENT_SECRET=‹…›')
  })

  it('of a service and its client stay out of a failure, a crash and the name of a configuration', async () => {
    const crash = `> exec node -e "fetch('http://$SPLITBRAIN_WRITER/crash').catch(() => {})"`
    const { exitCode, leaks, raw } = await run(
      ['run', 'lab.md', '--set', 'app=node chatty.mjs app --token=hush-set'],
      ['> put city Oslo', '*', crash, '> expect failed = 1 within 10s', '> get city'],
    )
    expect([exitCode, leaks]).toEqual([1, []])
    expect(raw).toContain('hush-service-option')
  })

  it('stay out of the error that stands in place of a result', async () => {
    const { exitCode, leaks, result } = await run(
      ['run', 'lab.md', '--app', 'true', '--app-write', 'FETCH /?api_key=hush-wrong x'],
      ['> write'],
    )
    expect([exitCode, leaks]).toEqual([2, []])
    expect(result.error).toContain('api_key=SECRET')
  })
})
