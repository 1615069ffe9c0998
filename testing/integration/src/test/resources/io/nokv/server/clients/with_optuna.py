import multiprocessing

import optuna

from steps import *

STORAGE = URL.replace("postgresql:", "postgresql+psycopg:")
WORKERS = 4
TRIALS = 5
optuna.logging.set_verbosity(optuna.logging.ERROR)


def objective(trial):
    x = trial.suggest_float("x", -10, 10)
    trial.set_user_attr("worker", os.getpid())
    trial.report(x, step=0)
    return x * x + trial.suggest_categorical("offset", [0, 1])


def load():
    return optuna.load_study(study_name="study", storage=STORAGE)


def work(start):
    start.wait()
    load().optimize(objective, n_trials=TRIALS)


@step
def create():
    optuna.create_study(study_name="study", storage=STORAGE)
    failure(optuna.exceptions.DuplicatedStudyError, lambda: optuna.create_study(study_name="study", storage=STORAGE))


@step
def optimize():
    processes = multiprocessing.get_context("fork")
    start = processes.Barrier(WORKERS)
    workers = [processes.Process(target=work, args=(start,)) for _ in range(WORKERS)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    equal([0] * WORKERS, [worker.exitcode for worker in workers])
    study = load()
    trials = study.get_trials(states=[optuna.trial.TrialState.COMPLETE])
    equal(list(range(WORKERS * TRIALS)), sorted(trial.number for trial in trials))
    equal(WORKERS, len({trial.user_attrs["worker"] for trial in trials}))
    equal(min(trial.value for trial in trials), study.best_value)


@step
def delete():
    optuna.delete_study(study_name="study", storage=STORAGE)
    equal([], optuna.get_all_study_names(STORAGE))
