import { expect, test } from 'vitest'
import { textOf, withDrawnLab } from './drawn-lab.ts'

test('the logs show a commit that overtakes a tentative write', () =>
  withDrawnLab({ mode: 'bayou', settings: { gossip: 'off' } }, async ({ ask, picture, menu }) => {
    const logs = async () => (await picture()).panels?.[0]?.rows ?? []
    await ask('book staff 10 11 via=n2', 'book hiring 10 11 via=n1', 'expect slot(staff, n2) = 10')
    expect((await logs())[1]?.items).toMatchObject([{ text: 'staff 10', tentative: true }])
    await ask('meet n1 n3', 'meet n3 n2', 'expect slot(staff, n2) = 11', 'expect undone(n2) = 1 within 5s')
    const rows = await logs()
    expect(rows[1]?.items).toMatchObject([
      { text: 'hiring 10', style: 'good' },
      { text: 'staff 10→11', tentative: true },
    ])
    expect(rows.filter(({ note }) => note).map(({ label }) => label)).toEqual(['n2'])
    expect((await picture()).nodes?.n2?.holds?.map(textOf)).toEqual(['10:00 hiring', '11:00 staff'])

    const commands = await menu('n4')
    await ask(...commands, ...commands, ...commands, ...commands, 'expect committed(n1) = 5 within 5s')
    expect((await logs())[0]?.items.map(textOf)).toEqual(['+2', ...Array(3).fill('talk-n4 10→11')])
  }))
