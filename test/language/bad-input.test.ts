/** Tests that each kind of mistyped command gets a one-line error with the problem, its column and the closest valid input. */

import { describe, expect, it } from 'vitest'
import { joinWithOr } from '../../src/language/setting-parser.ts'
import { MODE_NAMES } from '../../src/modes/mode-table.ts'
import { parsed, refused } from './mode-syntax-fixtures.ts'

describe('bad input', () => {
  it.each([
    // Commands.
    ['kil n1', 'column 1: unknown command kil. Did you mean kill n1?'],
    ['KILL n1', 'column 1: unknown command KILL. Did you mean kill n1?'],
    ['flurble', 'column 1: unknown command flurble; type help for a list'],
    ['unpowercut n1', 'column 1: unknown command unpowercut; type help for a list'],
    ['top', 'column 1: unknown command top. In another terminal, run: splitbrain top'],
    ['| n1', 'column 1: a line must begin with a command, not with |'],
    ['city=Oslo', 'column 1: a line must begin with a command, not with city=Oslo. Did you mean put city Oslo?'],
    ['heartbeat=50ms', 'column 1: a line must begin with a command, not with heartbeat=50ms. Did you mean set heartbeat=50ms?'],
    ['&', 'column 1: "&" must follow the command that it runs in the background'],
    // Options.
    ['put x 1 timeut=3s', 'column 9: put has no option timeut=; as a text it needs quotes: "timeut=3s". Did you mean put x 1 timeout=3s?'],
    ['put x 1 timeout=3', 'column 17: timeout= takes a duration like 250ms or 3s, not "3". Did you mean put x 1 timeout=3s?'],
    ['put x 1 timeout=0s', 'column 17: timeout= must be at least 1ms, not 0ms'],
    ['put x 1 as=c1 as=c2', 'column 15: as= is given twice'],
    ['put x 1 as=n1', 'column 12: as= takes a client, c0 to c99, not "n1"'],
    ['put x 1 w=2', 'column 9: "w=" needs another mode (dynamo). To start a new cluster that supports it, type: reset mode=dynamo'],
    ['put x 1 blind', 'column 9: "blind" needs another mode (dynamo). To start a new cluster that supports it, type: reset mode=dynamo'],
    ['kill n1 force=yes', 'column 9: kill has no option force='],
    ['sleep n1 for=long', 'column 14: for= takes a duration like 250ms or 3s, not "long"'],
    ['wipe n1 as=amnesic', 'column 12: as= takes amnesiac, not "amnesic". Did you mean wipe n1 as=amnesiac?'],
    ['link n1 | n2 loss=0.05', 'column 19: loss= takes a percentage like 10%, not "0.05". Did you mean link n1 | n2 loss=5%?'],
    ['link n1 | n2 rate=1mb', 'column 19: rate= takes a rate like 1mbit or 500kbit, not "1mb"'],
    [
      'chaos start faults=kill,ct',
      'column 25: faults= takes auto, kill, sleep, cut, one-way, loss, delay, powercut, dup, reorder, corrupt, clock or disk, not "ct". Did you mean chaos start faults=kill,cut?',
    ],
    ['chaos start faults=kill,kill', 'column 25: faults= names kill twice'],
    ['chaos stop every=2s', 'column 7: chaos stop takes no options'],
    ['load start mix=put', 'column 16: mix= takes weights like put:40,get:50, not "put"'],
    ['load start mix=put:0', 'column 16: mix= needs a weight greater than 0'],
    ['load set', 'column 9: load set needs rate= or clients=, as in "load set rate=50/s"'],
    ['load set rate=5/s keys=4', 'column 6: load set takes only rate=, clients='],
    ['load start clients=3001', 'column 20: clients= must be at most 3000, not 3001'],
    ['load start size=61kb', 'column 1: size= takes a size of at most 60kb, such as 100b or 10kb, not "61kb"'],
    ['load start retry-budget=10%', 'column 1: retry-budget= needs retries=, as in "retries=2 retry-budget=10%"'],
    // Nodes and sets.
    ['kill', 'column 5: a node or a set of nodes is missing here, for example n1 or leader'],
    ['kill n9', 'column 6: unknown node n9; the nodes are n1 … n5'],
    ['kill n0', 'column 6: unknown node or set "n0"'],
    ['kill leadr', 'column 6: unknown node or set "leadr". Did you mean kill leader?'],
    ['kill c1', 'column 6: c1 is a client; expected a node'],
    ['kill "n1"', 'column 6: a quoted word cannot name nodes: write n1 without quotes'],
    ['kill rest', 'column 6: "rest" works only in a command with groups, such as partition n1 | rest. Name the nodes instead'],
    ['kill random(0)', 'column 13: random(N) takes a number from 1 to 128, not "0"'],
    ['kill $olt', 'column 6: there is no variable $olt yet; define it with let olt = VALUE. Did you mean kill $old?'],
    ['get x via=n9', 'column 11: unknown node n9; the nodes are n1 … n5'],
    // The network.
    ['partition n1 n2 | n2 n3', 'column 19: n2 is in two groups'],
    ['partition leader | leader n1', 'column 20: leader is in two groups'],
    ['partition n1 n2 | n3 n4', 'column 24: n5 is in no group. Did you mean partition n1 n2 | n3 n4 | rest?'],
    ['partition n1 | n2', 'column 18: n3, n4, n5 are in no group. Did you mean partition n1 | n2 | rest?'],
    ['partition n1 n2', 'column 16: a partition needs two groups or more. Did you mean partition n1 n2 | rest?'],
    ['partition n1 -> rest', 'column 14: expected | between the groups of nodes'],
    ['partition halvs', 'column 11: unknown node or set "halvs". Did you mean partition halves?'],
    ['cut n1', 'column 7: | or -> is missing. Usage: cut A | B, or cut A -> B. Did you mean cut n1 | rest?'],
    ['cut n1 | n1', 'column 10: n1 is in two groups'],
    [
      'link n1 | n2',
      'column 13: missing link fault; give one or more of delay=, jitter=, shape=, loss=, dup=, reorder=, corrupt=, rate=. Did you mean link n1 | n2 delay=50ms?',
    ],
    // Clock and disk.
    [
      'clock n1',
      'column 9: a clock offset is missing. Usage: clock S +60s, or clock S drift=1%, or clock S ok. Did you mean clock n1 +60s?',
    ],
    ['clock n1 60s', 'column 10: unknown node or set "60s". Did you mean clock n1 +60s?'],
    ['clock n1 +60', 'column 10: "+60" is not a clock offset; write +60s or -250ms. Did you mean clock n1 +60s?'],
    ['disk n2 slow', 'column 9: disk has no fault "slow"; type: disk n2 slow=200ms'],
    ['disk n2 torn', 'column 9: disk has no fault "torn"; type: powercut n2 torn'],
    ['disk n2 n3 wipe', 'column 12: disk has no fault "wipe"; type: wipe n2 n3'],
    ['disk n2 ful', 'column 9: unknown node or set "ful". Did you mean disk n2 full?'],
    [
      'disk n2',
      'column 8: full, fail, flip, truncate, snapshot, restore, files or ok is missing. Usage: disk S slow=200ms, or disk S full, or disk S fail, or disk S flip [file=F] [byte=N], or disk S truncate [file=F] [bytes=N|to=N], or disk S snapshot, or disk S restore [file=F], or disk S files [file=F], or disk S ok',
    ],
    // Values.
    ['put city', 'column 9: a value is missing. Usage: put K V'],
    [
      'put city New York',
      'column 14: "York" is one word too many. Usage: put K V; a value with spaces needs quotes: "New York". Did you mean put city "New York"?',
    ],
    ['put x a|b', 'column 8: unexpected |; to use it as text, put the text in quotes'],
    ['put x none', 'column 7: none means no value; to store the word itself, put it in quotes: "none". Did you mean del K?'],
    ['put "" 1', 'column 5: a key may not be empty'],
    ['put "\\u0001probe" 1', 'column 5: a key may not hold control characters'],
    ['put x $old', 'column 7: $old is a variable, which cannot be used as a value. If you mean the text itself, write "$old"'],
    ['add x two', 'column 7: "two" is not a decimal number of at most six places'],
    ['add x 1.1234567', 'column 7: "1.1234567" is not a decimal number of at most six places'],
    ['put x "abc', 'column 7: this quote is never closed'],
    // Time.
    ['wait', 'column 5: a duration is missing. Usage: wait T'],
    ['wait 3', 'column 6: "3" is not a duration; write 250ms, 3s or 2m. Did you mean wait 3s?'],
    ['wait 25h', 'column 6: "25h" is too long; the limit is 24h'],
    ['clock n1 +2000m', 'column 10: "+2000m" is too long; the limit is 24h'],
    ['sleep n1 for=25h', 'column 14: "25h" is too long; the limit is 24h'],
    ['wait 3d', 'column 6: "3d" is not a duration; write 250ms, 3s or 2m'],
    ['at kill n1', 'column 4: expected a duration: 250ms, 3s or 2m'],
    ['at 3s', 'column 6: a command is missing. Usage: at T CMD'],
    ['at 3s quit', 'column 7: the command "at" cannot run "quit"'],
    ['at 3s kil n1', 'column 7: unknown command kil. Did you mean at 3s kill n1?'],
    ['at 3s kill n9', 'column 12: unknown node n9; the nodes are n1 … n5'],
    ['every 2s wait 1s', 'column 10: the command "every" cannot run "wait"'],
    [
      'after 2s expect healthy',
      'column 10: "after" cannot run "expect", because a failure would go unnoticed. Use "always" or "at" instead, or end the command with &',
    ],
    [
      'at 1s every 2s check',
      'column 16: "every" cannot run "check", because a failure would go unnoticed. Use "always" or "at" instead, or end the command with &',
    ],
    ['after 2s at 3s heal', 'column 10: the command "after" cannot run "at"'],
    ['at 1s every 2s after 3s heal', 'column 16: the command "every" cannot run "after"'],
    ['every 2s heal times=many', 'column 21: times= must be a number from 1 to 10000, not "many"'],
    ['every 0s heal', 'column 6: the command "every" needs an interval greater than 0'],
    ['await n1', 'column 7: "n1" is not a client; clients are c0, c1 …'],
    // Settings.
    ['set elction=1-2', 'column 5: unknown setting elction. Did you mean set election=1-2?'],
    ['set election=600-300', 'column 14: election takes two durations, low first, like 300-600 or 300ms-600ms, not "600-300"'],
    ['set pre-vote=maybe', 'column 14: pre-vote must be on or off, not "maybe"'],
    [
      'set sync=never',
      'column 5: the setting "sync" cannot change while the cluster runs. "reset" starts a new cluster, and the data is lost. Did you mean reset sync=never?',
    ],
    ['set city Oslo', 'column 5: "set" changes settings, as in set NAME=VALUE. To store a value, use "put". Did you mean put city Oslo?'],
    ['set', 'column 4: missing setting: write set NAME=VALUE. Type "help settings" to list the settings'],
    ['reset preset=papr', 'column 14: preset must be default, paper or fast, not "papr". Did you mean reset preset=paper?'],
    ['reset nodes=0', 'column 13: nodes must be at least 1, not 0'],
    ['reset nodes=999', 'column 13: nodes must be at most 128, not 999'],
    ['reset mode=raff', `column 12: unknown mode raff; available: ${joinWithOr(MODE_NAMES)}. Did you mean reset mode=raft?`],
    ['reset mode=sharding', 'column 12: sharding is called sharded here: write mode=sharded. Did you mean reset mode=sharded?'],
    // Checks and names.
    [
      'check linear',
      'column 7: unknown check linear; available: nothing-lost, linearizable, locks, queue or invariants. Did you mean check linearizable?',
    ],
    [
      'check converged',
      'column 7: "converged" needs another mode (dynamo). To start a new cluster that supports it, type: reset mode=dynamo',
    ],
    ['let = leader', 'column 5: a name is missing here: use letters, digits, - and _, without $. Did you mean let NAME = leader?'],
    ['let x', 'column 6: let x = …: "=" is missing'],
    [
      'let x = healthy',
      'column 9: healthy is a condition, so "let" cannot store it. Give a set of nodes, or a value like term or commit(leader)',
    ],
  ])('%s', (line, message) => {
    expect(refused(line)).toBe(message)
  })

  it.each([
    ['crash n1', 'kill n1'],
    ['pause n1', 'sleep n1'],
    ['resume n1', 'wake n1'],
    ['stop n1', 'kill n1'],
    ['start n1', 'restart n1'],
    ['delete city', 'del city'],
    ['block n1', 'cut n1 | rest'],
    ['slow n1', 'link n1 | rest delay=200ms'],
    ['history', 'ops'],
    ['revive n1', 'restart n1'],
    ['leader', 'status'],
    ['unpartition', 'heal'],
    ['elect n2', 'transfer n2'],
    ['latency 200ms', 'link all | all delay=200ms'],
  ])('%s, a command of other tools, gets a suggestion of the equivalent', (line, habit) => {
    expect(refused(line)).toBe(`column 1: unknown command ${line.split(' ')[0]}. Did you mean ${habit}?`)
    expect(parsed(habit).text).toBe(habit)
  })

  it('a lone surrogate in a key or value is rejected', () => {
    expect(refused('put x a\ud83d')).toBe('column 7: half a character (a lone surrogate) is not allowed in a value')
    expect(refused('append x "\ude00b"')).toMatch(/half a character/)
    expect(refused('get \ud83d')).toBe('column 5: half a character (a lone surrogate) is not allowed in a key')
    expect(parsed('put x \u{1f600}')).toMatchObject({ value: '\u{1f600}' })
  })

  it('a long invalid word is truncated in the error message', () => {
    expect(refused('x'.repeat(5000)).length).toBeLessThan(120)
    expect(refused(`kill n1 ${'|'.repeat(5000)}`).length).toBeLessThan(120)
    expect(refused(`wait ${'9'.repeat(5000)}`).length).toBeLessThan(120)
    expect(refused(`kill ${'x'.repeat(5000)}`).length).toBeLessThan(120)
    expect(refused(`put x 1 timeout=${'9'.repeat(5000)}`).length).toBeLessThan(120)
    expect(refused(`set ${'x'.repeat(5000)}=1`).length).toBeLessThan(120)
    expect(refused(`expect ${'x'.repeat(5000)}`).length).toBeLessThan(120)
    expect(refused(`expect term = 1 ${'x'.repeat(5000)}`).length).toBeLessThan(120)
  })
})
