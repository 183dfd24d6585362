"""tools/mutations.py finds the right places, and its rewrites nest."""

import sys
import unittest

sys.path.insert(0, "tools")
import mutations  # noqa: E402


def sites_of(source):
    return [(source[site.start:site.end], site.kind) for site in mutations.find_sites(source)]


class MutationsTest(unittest.TestCase):
    def test_a_term_gets_the_value_that_makes_it_irrelevant(self):
        self.assertEqual(sites_of("return a && (b || c);"), [("a", "always true"), ("(b || c)", "always true")])
        self.assertEqual(sites_of("if (Lock l(m); a || 1'000 > b) {}"), [("a", "always false"), ("1'000 > b", "always false")])

    def test_leaves_out_what_decides_nothing_or_would_not_compile(self):
        for source in ["// if (a) b();", 'x = "if (a)";', "if (auto p = f()) {}", "return a && b ? c : d;", "{ Lock lock(m); }",
                       "{ CHECK(a); }", "{ env->Log(a); }", "if (bugs.Has(PlantedBug::kOne)) {}",
                       "\nfor (; at->Valid(); ++i) {}", "return Reader(a)\n    .Scan(b);"]:
            self.assertEqual(sites_of(source), [], source)

    def test_mutants_nest(self):
        source = "{ JFS_RETURN_IF_ERROR(Run([] { if (a) x->Go(); })); }"
        rewritten = mutations.rewrite(source, dict(enumerate(mutations.find_sites(source))))
        self.assertEqual(
            rewritten.removeprefix(mutations.DECLARATIONS),
            "{ JFS_RETURN_IF_ERROR(JfsIgnore(Run([] { if (((a) && !JfsMutant(1))) JfsMutant(2) ? void() : void(x->Go()); }), 0)); }")
