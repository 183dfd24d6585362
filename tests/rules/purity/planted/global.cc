// A second simulation in the same process would continue the count of the first one.
int PlantedGlobal() {
  static int calls = 0;
  return ++calls;
}
