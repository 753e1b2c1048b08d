"""The JSON that the values of Python, NumPy and pandas become."""

import base64
import unittest

import numpy as np
import pandas as pd

from mycelium import RefusedError
from mycelium._bodies import encode_options, value_items


def inputs(values, **args):
    return [base64.b64decode(item["input"]).decode() for item in value_items(values, "x", args)]


class ValueTest(unittest.TestCase):
    def test_numpy_values_keep_their_types_and_digits(self):
        for values, expected in [
            (np.arange(2), ["0", "1"]),
            (np.array([0.1, 5e-8], dtype=np.float32), ["0.1", "5e-08"]),
            (np.array([2**64 - 1], dtype=np.uint64), ["18446744073709551615"]),
            (np.array([True]), ["true"]),
            (np.array(["007"]), ['"007"']),
            (np.array([[0.1, 2]], dtype=np.float32), ["[0.1,2.0]"]),
            ([np.array(3), np.eye(2, dtype=int)], ["3", "[[1,0],[0,1]]"]),
            ([[{np.int64(1): np.bool_(False)}]], ['[{"1":false}]']),
            (pd.Series([4, 5], index=["a", "b"]), ["4", "5"]),
        ]:
            with self.subTest(values), self.assertNoLogs("mycelium"):
                self.assertEqual(inputs(values), [f'{{"x":{each}}}' for each in expected])

    def test_table_is_refused_with_advice_that_works(self):
        table = pd.DataFrame({"n": [1, 2], "rate": [0.5, 0.25]})
        for values in (table, table.iterrows()):
            with self.assertRaisesRegex(TypeError, r"to_dict\('records'\)"):
                inputs(values)
        for rows in (table.to_dict("records"), table.to_records(index=False)):
            self.assertEqual(inputs(rows), ['{"n":1,"rate":0.5}', '{"n":2,"rate":0.25}'])

    def test_rows_of_a_query_are_no_table(self):
        class Rows(list):
            def columns(self):
                return ["n"]

        self.assertEqual(inputs(Rows([{"n": 1}])), ['{"n":1}'])

    def test_value_that_json_would_change_is_refused_with_its_item(self):
        for value in (np.datetime64(1, "ns"), np.timedelta64(1, "ns"), np.ma.masked, pd.NA):
            with self.subTest(value), self.assertRaisesRegex(TypeError, "line-2: .*no JSON value"):
                inputs([1, value])
        with self.assertRaisesRegex(ValueError, "line-2: nan .* None"):
            inputs(np.array([1, np.nan]))
        with self.assertRaisesRegex(ValueError, "line-1: .*'1' twice"):
            inputs([{1: "a", "1": "b"}])

    def test_keys_that_share_a_variable_are_refused_unless_allowed(self):
        with self.assertRaisesRegex(RefusedError, "line-2.*INPUT_X.*allow_shared_variables=True"):
            inputs([1, 2], X=1)
        self.assertEqual(len(value_items([1, 2], "x", {"X": 1}, allows_shared=True)), 2)

    def test_value_that_hides_another_is_named_once(self):
        for values, args, message in [
            ([{"m": 1}, {"m": 2}, {"m": 3}], {"m": 1}, "'m' of args.*first in line-2"),
            ([1, 2], {"x": 0}, "'x' of args.*first in line-1"),
        ]:
            with self.subTest(message):
                with self.assertLogs("mycelium") as logged:
                    inputs(values, **args)
                [warning] = logged.output
                self.assertRegex(warning, message)

    def test_keys_outside_of_ascii_hide_nothing(self):
        self.assertEqual(inputs([{"剂量": 1, "体重": 2}]), ['{"体重":2,"剂量":1}'])

    def test_options_take_numpy_values(self):
        self.assertEqual(
            encode_options({"time_limit": np.int64(2), "reuse": np.False_, "cpus": np.array(2)}),
            {"time-limit": "PT2.000S", "cpus": "2"},
        )
