"""The programs that get installed, and how a release build compiles them.

Whatever a unit contains, the compiler first spends about ten seconds on the same headers and templates. With one unit
a folder (cc.bzl), that is half of the build. So --config=release compiles each tree of folders as one unit. Names in
unnamed namespaces must therefore be unique in a tree; tools/lint.sh compiles the same units, and so checks that.
"""

load("//bazel:cc.bzl", "LIBRARY_TAG", "WARNINGS", "jfs_cc_binary")

# A folder belongs to the longest of these that contains it. tools/lint.sh reads this list.
_TREES = [
    "cli",
    "cli/import",
    "core",
    "core/node",
    "core/ns",
    "net",
    "net/hdfs",
    "os",
    "ots_mock",
    "server/daemon",
    "server/data",
    "server/master",
    "server/master/admin",
    "server/master/audit",
    "server/master/auth",
    "server/master/config",
    "storage",
    "storage/state",
]

# Each program, and the tree that is compiled together with its main().
_PROGRAMS = {
    "//cli:jindo": "cli",
    "//ots_mock/server:ots_mock": "ots_mock",
    "//server/data:storaged": "server/data",
    "//server/master:namespaced": "server/master",
}

_Libraries = provider(
    "A target's libraries of jfs_cc_library, direct or not.",
    fields = {"labels": "depset of Label", "sources": "depset of File"},
)

def _merge(targets, labels = [], sources = []):
    return _Libraries(
        labels = depset(labels, transitive = [target[_Libraries].labels for target in targets]),
        sources = depset(sources, transitive = [target[_Libraries].sources for target in targets]),
    )

def _collect_impl(target, ctx):
    deps = getattr(ctx.rule.attr, "deps", [])
    if LIBRARY_TAG not in ctx.rule.attr.tags:
        return [_merge(deps)]
    return [_merge(deps, [target.label], [file for file in ctx.rule.files.srcs if file.extension == "cc"])]

_collect = aspect(implementation = _collect_impl, attr_aspects = ["deps"])

def _tree_of(file):
    trees = [tree for tree in _TREES if file.short_path.startswith(tree + "/")]
    if not trees:
        fail("%s is in none of the trees of bazel/program.bzl" % file.short_path)
    return max(trees)

def _join_impl(ctx):
    libraries = _merge(ctx.attr.deps)
    sources = sorted(libraries.sources.to_list(), key = _short_path) + ctx.files.srcs
    for file in sources:
        if ctx.files.srcs and _tree_of(file) in _PROGRAMS.values() and _tree_of(file) not in ctx.attr.trees:
            fail("%s is compiled into another program; add its folder to the trees of bazel/program.bzl" % file.short_path)
    for tree, unit in zip(ctx.attr.trees, ctx.outputs.units):
        part = [file for file in sources if _tree_of(file) == tree]
        ctx.actions.run_shell(
            inputs = part,
            outputs = [unit],
            arguments = [file.path for file in part],
            command = "for f; do echo \"#line 1 \\\"$f\\\"\"; cat $f; done > " + unit.path,
            progress_message = "Joining sources into " + unit.short_path,
        )

    # The libraries pass on their headers, generated code and Debian's libraries. Their own objects are never built.
    all = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.deps])
    joined = libraries.labels.to_list()
    others = [input for input in all.linking_context.linker_inputs.to_list() if input.owner not in joined]
    return [CcInfo(
        compilation_context = all.compilation_context,
        linking_context = cc_common.create_linking_context(linker_inputs = depset(others)),
    )]

def _short_path(file):
    return file.short_path

_join = rule(
    implementation = _join_impl,
    attrs = {
        "deps": attr.label_list(aspects = [_collect], providers = [CcInfo]),
        "srcs": attr.label_list(allow_files = True),
        "trees": attr.string_list(),
        "units": attr.output_list(),
    },
)

def _joined(name, trees, deps, srcs = []):
    """Returns the units of these trees. The target `name` has what they need."""
    units = [tree.replace("/", "_") + "_tree.cc" for tree in trees]
    _join(name = name, trees = trees, units = units, deps = deps, srcs = srcs)
    return units

def jfs_shared_trees(name):
    """The trees that have no main(), as one archive. The linker takes from it what a program needs."""
    trees = [tree for tree in _TREES if tree not in _PROGRAMS.values()]
    native.cc_library(
        name = name,
        srcs = _joined(name + "_inputs", trees, [program + "_deps" for program in _PROGRAMS]),
        copts = WARNINGS,
        linkstatic = True,
        tags = ["manual"],
        visibility = ["//visibility:public"],
        deps = [name + "_inputs"],
    )

def jfs_cc_program(name, srcs, deps, **kwargs):
    """One of _PROGRAMS. Outside a release build, this is jfs_cc_binary."""
    native.cc_library(name = name + "_deps", deps = deps, tags = ["manual"], visibility = ["//bazel:__pkg__"])
    units = _joined(name + "_inputs", [_PROGRAMS["//%s:%s" % (native.package_name(), name)]], deps, srcs)
    jfs_cc_binary(
        name = name,
        srcs = select({"//bazel:trees": units, "//conditions:default": srcs}),
        deps = select({"//bazel:trees": ["//bazel:shared_trees", name + "_inputs"], "//conditions:default": deps}),
        linkopts = select({"//bazel:trees": ["-Wl,--as-needed"], "//conditions:default": []}),
        **kwargs
    )
