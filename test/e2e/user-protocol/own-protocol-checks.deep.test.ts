/** Tests a protocol's subjects, guarantees, summary and view on real processes. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../lab/real-lab.ts'
import { eventually } from '../../wait.ts'

const mode = fileURLToPath(new URL('../../user-protocol/view/files.protocol.ts', import.meta.url))

test('subjects, guarantees, the summary and the view follow a cluster through faults', async () => {
  const lab = await openLabFor({ mode, seed: 7, baseDir: freshFolder(), settings: {} })
  try {
    await must(lab, 'expect healthy within 20s', 'expect alarms(v0) = 0')
    expect(lab.run.summary().facts).toEqual([{ name: 'processes', value: '4' }])
    expect(await lab.check('durable')).toMatchObject({ verdict: 'unknown', why: 'nothing was stored' })

    await must(lab, 'store log timeout=10s', 'expect copies(log) = 3 within 10s', 'expect cached(c0) = log', 'expect durable')
    await must(lab, 'let all3 = holders(log)', 'expect files($all3) = 1', 'let p = primary(log, 1)', 'expect primary(log,1) = $p')
    expect(await say(lab, 'kill primary(other,0)')).toContain('primary(other,0) does not match any process')
    expect(() => lab.parse('expect copies = 1')).toThrow('write it as copies(FILE)')
    expect(await say(lab, 'let x = broken')).toContain('in the subject "broken"')
    expect(await say(lab, 'help expect')).toContain('primary(FILE,AT)')

    // The file `<b>` reaches only n1, which dies at once. Its disk must still show the file.
    await must(lab, 'cut primary(log,0) | n2 n3', 'store <b> timeout=10s', 'kill primary(log, 0)')
    expect(await lab.check('durable')).toMatchObject({ verdict: 'valid', notes: [expect.stringContaining('liveness was not checked')] })
    await eventually(() => expect(lab.run.sceneTracker.scene.drawn).toContain('n1 down log,<b>'))
    await must(lab, 'restart n1', 'heal')
    await eventually(() => expect(lab.run.health.observed).toMatchObject({ state: 'degraded', why: 'a file lacks a replica' }))
    expect(await lab.check('durable')).toMatchObject({ verdict: 'invalid', why: expect.stringContaining('lacks a replica; unchanged') })

    await must(lab, 'store <b> timeout=10s', 'expect copies("<b>") = 3 within 10s', 'expect durable')
    expect((await lab.check('traced')).why).toBe('wrote n1.1 7,crashed n1.1 ,wrote n1.2 7')
    await must(lab, 'load start rate=50/s', 'expect acked >= 20 within 30s', 'expect durable', 'load stop', 'expect traced')

    await must(lab, 'wipe n1', 'expect not durable', 'report')
    const page = readFileSync(join(lab.run.folder.path, 'report.html'), 'utf8')
    expect(page).toContain('n1 <span style="color:var(--bad)">down</span> log,&lt;b&gt;')
    expect(page).toContain('log is lost')
  } finally {
    await lab.close()
  }
})
