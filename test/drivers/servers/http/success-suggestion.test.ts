import { expect, it } from 'vitest'
import { suggestSuccess } from '../../../../src/drivers/servers/http/success-suggestion.ts'

it.each([
  ['{"data":1}', '{"errors":["no"]}', "json: '$.errors == null'"],
  ['{"RPUSH":7}', '{"RPUSH":[false,"NOREPLICAS"]}', "json: '$.RPUSH[0] != false'"],
  ['{"id":4,"state":"saved"}', '{"id":5,"state":"refused"}', `json: '$.state == "saved"'`],
  ['Order stored', 'Order failed', "text: 'stored'"],
])('the suggested line tells %s from %s', (usual, odd, condition) => {
  const answer = { status: 200, headers: {}, url: 'http://localhost/', defect: null, bytes: 0 }
  expect(suggestSuccess({ ...answer, body: usual }, { ...answer, body: odd })).toBe(`success: { ${condition} }`)
})
