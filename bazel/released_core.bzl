"""The sources of core/ in the last release, as a library that can be linked beside today's.

They come from the history of this repository, so nothing is downloaded. Only //sim:nssim_mixed needs them.
"""

def _released_core(ctx):
    work_tree = ctx.path(ctx.attr._workspace).dirname
    result = ctx.execute(["python3", ctx.path(ctx.attr._script), work_tree, ctx.attr.commit])
    if result.return_code != 0:
        fail(result.stderr)
    ctx.symlink(ctx.attr._build_file, "BUILD.bazel")

released_core = repository_rule(
    implementation = _released_core,
    attrs = {
        "commit": attr.string(mandatory = True),
        "_build_file": attr.label(default = "//third_party:released_core.BUILD"),
        "_script": attr.label(default = "//bazel:released_core.py"),
        "_workspace": attr.label(default = "//:WORKSPACE"),
    },
)
