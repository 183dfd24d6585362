"""The external repositories, which all come from this machine."""

def _system_libraries(ctx):
    prefix = ctx.os.environ.get("JFS_CONDA_PREFIX")
    folder = prefix + "/lib" if prefix else "/usr/lib/" + ctx.execute(["gcc", "-print-multiarch"]).stdout.strip()
    names = sorted([file.basename[3:-3] for file in ctx.path(folder).readdir() if file.basename.endswith(".so")])
    ctx.file("installed.bzl", "INSTALLED = %r\n" % names)
    ctx.symlink(ctx.attr._build_file, "BUILD.bazel")

system_libraries = repository_rule(
    implementation = _system_libraries,
    doc = "The targets of third_party/system.BUILD, which learns the names of the shared libraries from INSTALLED.",
    attrs = {"_build_file": attr.label(default = "//third_party:system.BUILD")},
    environ = ["JFS_CONDA_PREFIX"],
    local = True,
)

def _rule_set_impl(ctx):
    ctx.file(ctx.path(ctx.attr.file).dirname.get_child("BUILD.bazel"))
    macro = "def {0}(**kwargs):\n    if hasattr(native, '{0}'):\n        native.{0}(**kwargs)\n"
    ctx.file(ctx.attr.file, "".join([macro.format(rule) for rule in ctx.attr.rules.split(" ")]))

_rule_set = repository_rule(implementation = _rule_set_impl, attrs = {"file": attr.string(), "rules": attr.string()})

def native_rule_sets():
    """Bazel's own packages load these rule sets, and would download them. Up to Bazel 7, the built-in rules will do."""
    _rule_set(name = "bazel_skylib", file = "bzl_library.bzl", rules = "bzl_library")
    _rule_set(name = "rules_python", file = "python/defs.bzl", rules = "py_binary py_library py_test")
    _rule_set(
        name = "rules_cc",
        file = "cc/defs.bzl",
        rules = "cc_binary cc_import cc_library cc_proto_library cc_test cc_toolchain cc_toolchain_suite",
    )
    _rule_set(
        name = "rules_java",
        file = "java/defs.bzl",
        rules = "java_binary java_import java_library java_runtime java_test java_toolchain",
    )
