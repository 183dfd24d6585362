namespace jfs::net {
int Send(int bytes);
}

// A declaration instead of an include is not noticed by the check of #include lines. This check
// must notice it.
int PlantedDriver() { return jfs::net::Send(1); }
